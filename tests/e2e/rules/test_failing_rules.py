"""A rule that fails on a message names its sender, and raises an alarm."""

from harness import SceneTest, eventually, main
from support.health import alarms, wait_alarm, wait_no_alarm

REPUBLISH = '[{"name": "republish", "params": {"target_topic": "%s", "payload_tmpl": "x"}}]'


class FailingRules(SceneTest):
    def test_the_alarm_names_the_sender_until_the_rule_is_corrected(self):
        first, second = self.scene.cluster(2)
        first.ctl("rules", "create", 'SELECT payload.hum AS hum FROM "in/+"', REPUBLISH % "out", "-i", "readings")
        eventually(lambda: "readings" in second.ctl("rules", "list").out, "the rule on the other node")
        second.client("boiler").publish("in/1", '{"hum": secret}', qos=1)
        alarm = wait_alarm(second, "rule/readings/failing")
        self.assertNotIn("secret", alarm)
        for text in (alarm, first.ctl("rules", "show", "readings").out):
            self.assertIn("client 'boiler' on topic 'in/1'", text)
        first.ctl("rules", "update", "readings", "-s", 'SELECT payload FROM "in/+"')
        wait_no_alarm(second, "rule/readings/failing")

    def test_a_failed_action_counts_but_not_a_rule_that_meets_its_own_output(self):
        node = self.scene.node().start()
        node.ctl("rules", "create", 'SELECT * FROM "in/+"', REPUBLISH % "in/echo", "-i", "echo")
        node.ctl("rules", "create", 'SELECT * FROM "in/1"', REPUBLISH % "${payload}", "-i", "route")
        node.client("boiler").publish("in/1", "no/#/topic", qos=1)
        self.assertIn("boiler", wait_alarm(node, "rule/route/failing"))
        self.assertNotIn("rule/echo/failing", alarms(node))
        node.ctl("rules", "delete", "route")
        wait_no_alarm(node, "rule/route/failing")


if __name__ == "__main__":
    main()
