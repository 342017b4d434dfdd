"""Random commands, logins, publishes and subscriptions go to mosquitto and to three nodes, with equal results.

For shared subscriptions and topics that a placeholder could mean, the nodes may allow less, but never more. The test
avoids the other differences that docs/secure/dynamic-security.md lists, and the commands after which mosquitto 2.0.11
uses freed memory: deleting a role that was assigned in a list, and deleting a group that is anonymous or has got its
roles in a list. MESHMQ_SEED and MESHMQ_STEPS select another or a longer run.
"""

import collections
import glob
import os
import random
import socket
import subprocess

from harness import PATIENCE, SceneTest, eventually, main
from mqtt_client import Client
from support.beside_mosquitto import MOSQUITTO
from support.dynsec import CONTROL, LITERAL, PATTERN, RECEIVE, SEND, Admin, acl, command, settings, write_file

PLUGINS = glob.glob("/usr/lib/*/mosquitto_dynamic_security.so")
USERS, GROUPS, ROLES = ["ann", "bob", "cy"], ["site", "g1", "g2"], ["room", "r1", "r2", "r3"]
TOPICS = ["room", "room/1", "room/secret", "room/1/x", "hall/1", "$other/1"]
FILTERS = [*TOPICS, "#", "+/#", "+", "+/1", "room/#", "room/+", "room/+/#", "$other/#"]
PERSONAL = [f"home/{name}/1" for name in (*USERS, "probe", "%u", "%c")]
SHARED = [f"$share/{group}/{one}" for group in "gh" for one in ("room/1", "room/#", "hall/1", "#")]
UNEQUAL = ["home/%u/#", "home/%c/1", "home/#", "$share/#", "$share/g/#", "$share/+/room/#", "+/+/room/1", SHARED[0]]
TYPES = [SEND, RECEIVE, PATTERN] * 2 + [LITERAL, "unsubscribePattern", "SUBSCRIBEpattern"]


class Commands(random.Random):
    def some(self, **members):
        return {key: value for key, value in members.items() if self.random() < 0.5}

    def priority(self):
        return self.some(priority=self.randint(-1, 2))

    def links(self, key, names):
        return [{key: name, **self.priority()} for name in self.sample(names, self.randint(0, len(names)))]

    def acls(self, count):
        filters = self.sample(FILTERS + UNEQUAL, count)
        return [acl(self.choice(TYPES), one, self.random() < 0.65, self.randint(0, 2)) for one in filters]

    def valid(self):
        user, group = {"username": self.choice(USERS)}, {"groupname": self.choice(GROUPS)}
        role, lasting = {"rolename": self.choice(ROLES)}, {"groupname": self.choice(GROUPS[:2])}
        texts = self.some(textname=self.choice(["", "é"]), textdescription="text")
        roles = self.some(roles=self.links("rolename", ROLES[:2]))
        password = {"password": self.choice(["pw"] * 5 + ["other"])}
        client_id = self.some(clientid=self.choice(["", "probe", "probe", "another"]))
        client = user | texts | roles | password | client_id | self.some(groups=self.links("groupname", GROUPS[:2]))
        page = self.some(verbose=True, count=self.randint(-1, 2), offset=self.randint(-1, 2))
        default = {"acltype": self.choice([SEND, RECEIVE, "subscribe", "unsubscribe"]), "allow": self.random() < 0.5}
        table = {
            "createClient createClient modifyClient": client,
            "getClient enableClient enableClient enableClient disableClient": user,
            "deleteClient": {"username": self.choice(USERS[1:])},
            "setClientId": user | client_id,
            "setClientPassword": user | password,
            "createGroup getGroup": group | texts,
            "modifyGroup": lasting | texts | roles | self.some(clients=self.links("username", USERS[:1])),
            "deleteGroup": {"groupname": GROUPS[2]},
            "createRole createRole modifyRole getRole": role | texts | {"acls": self.acls(12)},
            "deleteRole": {"rolename": self.choice(ROLES[2:])},
            "addClientRole addClientRole removeClientRole": user | role | self.priority(),
            "addGroupRole addGroupRole removeGroupRole": group | role | self.priority(),
            "addGroupClient addGroupClient removeGroupClient": user | group | self.priority(),
            "addRoleACL addRoleACL removeRoleACL removeRoleACL": role | self.acls(1)[0],
            "listClients listGroups listRoles": page,
            "setDefaultACLAccess getDefaultACLAccess": {"acls": [default]},
            "setAnonymousGroup getAnonymousGroup": lasting,
        }
        return self.choice([command(name, **members) for names, members in table.items() for name in names.split()])

    def next(self):
        made = self.valid()
        key = self.choice(list(made))
        # mosquitto applies the valid part of such a modification.
        if self.random() < 0.85 or (key == "roles" and made["command"].startswith("modify")):
            return made
        if self.random() < 0.5:
            return {**made, key: self.choice([7, None, {}])}
        return {name: value for name, value in made.items() if name != key}


def without_delay(client):
    client.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return client


def visit(client, username, password, filters, topics=(*TOPICS, CONTROL, "$SYS/x")):
    """What it may do, and which retained and own messages it receives."""
    without_delay(client).start_connect(username=username, password=password)
    seen = {"login": client.wait_connack()}
    if seen["login"] == 0:
        seen["subscribe"] = client.try_subscribe(*filters)
        seen["publish"] = [client.puback_code(topic, "live") < 0x80 for topic in topics]
        client.ping()
        seen["receive"] = sorted({(one.topic, one.payload) for one in client.messages})
    client.drop()
    return seen


def take_personal(seen):
    """Removes and returns the messages that a denial with a placeholder may withhold on the nodes only."""
    personal = {one for one in seen.get("receive", []) if one[0] in PERSONAL}
    for one in personal:
        seen["receive"].remove(one)
    return personal


def rights(client, username, password, filters):
    """The same as a set, for the cases in which the brokers differ."""
    topics = TOPICS + PERSONAL
    seen = visit(client, username, password, filters, topics)
    granted = {("subscribe", one) for one, code in zip(filters, seen["subscribe"], strict=True) if code < 0x80}
    granted |= {("publish", one) for one, allowed in zip(topics, seen["publish"], strict=True) if allowed}
    return granted | {("receive", *one) for one in seen["receive"]}


class Differential(SceneTest):
    def start_mosquitto(self):
        if not PLUGINS:
            self.skipTest("mosquitto's dynamic security plugin is not installed")
        host, conf = self.scene.host(), self.scene.directory / "mosquitto.conf"
        conf.write_text(
            f"user root\nlistener 1883\nallow_anonymous true\nset_tcp_nodelay true\nplugin {PLUGINS[0]}\n"
            f"plugin_opt_config_file {write_file(self.scene.directory / 'theirs.json')}\nlog_dest none\n"
        )
        self.scene.spawn(host, [MOSQUITTO, "-c", conf], stdout=subprocess.DEVNULL)
        eventually(lambda: ":1883 " in host.run(["ss", "-ltnH"]).stdout, "mosquitto listens")
        return lambda name: Client(host.connect(host.address, 1883), name, 5, timeout=PATIENCE)

    def test_the_same_results(self):
        seed = int(os.environ.get("MESHMQ_SEED", 1))
        rng, open_there = Commands(seed), self.start_mosquitto()
        nodes = self.scene.cluster(3, settings=settings(write_file(self.scene.directory / "ours.json")))
        theirs, ours = Admin(open_there("admin")), [Admin(node.open(node.name, 5)) for node in nodes]
        self.scene.clients.append(theirs.client)
        for payload in "", "{", "[]", '{"commands": 1}', '{"commands": [1, {}, {"command": "x"}]}', '{"Commands": []}':
            self.assertEqual(ours[0].raw(payload), theirs.raw(payload), payload)
        for admin in theirs, ours[0]:
            for topic in TOPICS + PERSONAL:
                admin.client.publish(topic, "retained", 1, retain=True)
            admin.ask(command("createRole", rolename="r1"), command("createGroup", groupname="g1"))
        outcomes, granted = collections.Counter(), set()
        for step in range(int(os.environ.get("MESHMQ_STEPS", 150))):
            batch = [rng.next() for _ in range(rng.randint(1, 6))]
            # mosquitto's earlier responses to the same message would refer to the freed name.
            batch.sort(key=lambda one: one.get("command") != "deleteClient")
            for sent, here, there in zip(batch, rng.choice(ours).ask(*batch), theirs.ask(*batch), strict=True):
                self.assertEqual(here, there, f"seed {seed}, step {step}: {sent}")
            user = rng.choice([*USERS, None])
            login = user, user and rng.choice(["pw"] * 8 + ["other", None]), rng.sample(FILTERS, 5)
            here, there = visit(rng.choice(nodes).open("probe", 5), *login), visit(open_there("probe"), *login)
            self.assertLessEqual(take_personal(here), take_personal(there), f"seed {seed}, step {step}: {login}")
            self.assertEqual(here, there, f"seed {seed}, step {step}: {login}")
            outcomes[here["login"], bool(here.get("receive"))] += 1
            if here["login"] != 0:
                continue
            login = *login[:2], rng.sample(SHARED, 3) + rng.sample(PERSONAL, 3)
            here, there = rights(rng.choice(nodes).open("probe", 5), *login), rights(open_there("probe"), *login)
            self.assertEqual(here - there, set(), f"only the nodes allow this; seed {seed}, step {step}: {login}")
            granted |= {one[1] for one in here}
        self.assertTrue(granted & set(SHARED) and granted & set(PERSONAL), f"only these were allowed: {granted}")
        self.assertEqual(len(outcomes), 3, f"refused, and accepted with and without messages: {outcomes}")


if __name__ == "__main__":
    main()
