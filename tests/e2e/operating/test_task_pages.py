"""The pages on single tasks work on the cluster that `meshmq init` generates."""

from harness import main
from operating import test_production_cluster as production
from support.manual_pages import steps_of


class TaskPages(production.ProductionCluster):
    test_all_pages_in_turn_while_clients_exchange_messages = None
    test_the_backup_of_a_single_node_has_its_sessions = None

    def test_choosing_how_to_receive_messages(self):
        for address in production.NODES[1:]:
            self.add_machine(address, production.PACKAGE)
        self.follow(*steps_of(production.FIVE_STEPS), *steps_of("docs/integrate/choosing.md"))
        self.expect("meshmq_ctl subscriptions list | wc -l", "0")
        self.wait_until_healthy()


if __name__ == "__main__":
    main()
