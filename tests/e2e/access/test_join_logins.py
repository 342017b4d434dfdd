"""Dashboard logins on a node that is in the middle of a join."""

from concurrent.futures import ThreadPoolExecutor

from harness import SceneTest, main
from rest_api import Api

SETTINGS = {"dashboard.listener.http": "127.0.0.1:0", "dashboard.default_user.password": "of-the-file"}


class Rejoin(SceneTest):
    def test_a_login_with_the_password_of_the_cluster_stays_valid(self):
        first, _, third = self.scene.cluster(3, settings=SETTINGS)
        third.ctl("admins", "passwd", "admin", "stored-one")
        api = Api(third)
        token = api.raw("POST", "/api/v5/login", {"username": "admin", "password": "stored-one"}).json["token"]
        statuses = set()
        with ThreadPoolExecutor() as pool:
            for _ in range(3):
                third.ctl("cluster", "leave")
                join = pool.submit(third.ctl, "cluster", "join", first.name)
                while not join.done():
                    statuses.add(api.raw("GET", "/api/v5/users", headers={"Authorization": f"Bearer {token}"}).status)
                join.result()
        self.assertEqual(statuses, {200})


if __name__ == "__main__":
    main()
