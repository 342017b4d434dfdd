"""Consumers and figures for the tests of queues and shared groups."""

import json

from harness import eventually, eventually_equal


def jobs(count, first=0):
    return [str(number) for number in range(first, first + count)]


def consumer(node, client_id, topic_filter="$queue/jobs", acknowledges=True, qos=1, **options):
    client = node.client(client_id, **options)
    client.auto_ack = acknowledges
    client.subscribe(topic_filter, qos=qos)
    return client


def ctl_json(node, *words):
    return json.loads(node.ctl("--json", *words).out)


def wait_queue(node, /, **figures):
    def read():
        stats = ctl_json(node, "queues", "show", "jobs").get("stats", {})
        return {name: stats.get(name) for name in figures}

    eventually_equal(read, figures, "the figures of the queue")


def work_off(clients, payloads):
    """Reads until the clients have all the payloads between them. Returns those of each, without repetitions."""
    got = [{} for _ in clients]

    def is_complete():
        for client, own in zip(clients, got):
            own.update(dict.fromkeys(message.payload.decode() for message in client.drain(0.05)))
        return set().union(*got) >= set(payloads)

    eventually(is_complete, "all jobs")
    return [list(own) for own in got]
