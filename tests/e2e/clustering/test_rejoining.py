"""A change of membership has reached both nodes when its request returns."""

from harness import SceneTest, main
from rest_api import Api


class Rejoining(SceneTest):
    def test_a_removed_node_can_join_again_at_once(self):
        first, second = (self.scene.node(settings={"dashboard.listener.http": "0"}).start() for _ in range(2))
        stays, goes = Api(first), Api(second)
        for _ in range(15):
            self.assertEqual(len(goes.data("cluster_join", body={"node": first.name})["running_nodes"]), 2)
            stays.data("cluster_force_leave", body={"node": second.name})


if __name__ == "__main__":
    main()
