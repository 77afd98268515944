# SPDX-License-Identifier: Apache-2.0
"""Runs random SQS actions against a node and against moto, and fails on a difference that KNOWN does not list.

Usage: compare_with_moto.py ENDPOINT SEED STEPS, with QUORUMMQ_SECRET_ID and QUORUMMQ_SECRET_KEY set.

The steps come in rounds, each with its own queues. Moto runs on loopback in this process, so that its state can be
read and corrected. Where it is known to differ, a Verdict replaces its response, so ours is still checked.
No timeout ends within a round: each is 0 or at least ten minutes.
"""
import json
import logging
import os
import random
import re
import sys
import time
import uuid
from collections import Counter
from collections.abc import Callable
from contextlib import closing
from typing import Any, NamedTuple

ACCOUNT, REGION = "000000000000", "us-east-1"
os.environ.update(AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull, MOTO_ACCOUNT_ID=ACCOUNT, no_proxy="*")

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError
from moto.server import ThreadedMotoServer
from moto.sqs.models import Message, Queue, sqs_backends

KNOWN = {
    # Moto departs from SQS's API reference, or from recorded responses of AWS.
    "limits": "The reference gives each parameter a range or a form. Moto checks few, and some with other codes.",
    "entries": "The result of each entry of a batch is reported individually. Moto fails the request.",
    "pages": "With MaxResults, a list comes in pages that NextToken links. Moto returns everything.",
    "patterns": "A receive selects attributes by All, .* or a prefix such as bar.*. Moto knows only All.",
    "fifo delay": "A message of a FIFO queue has the queue's delay. Moto lets 0 override it.",
    "duplicates": "An ID is remembered within its scope, even after a delete. Moto looks at the stored messages.",
    "old handle": "A delete with an old handle succeeds but need not delete. AWS's FIFO queues reject it.",
    "members": "Moto omits some digests, sequence numbers, trace headers of batches and a dead letter's source.",
    "moves": "Moto has no move tasks. The reference requires existing queues. Our source can be any queue.",
    # We depart from SQS by design.
    "security": "We reject policies and encryption, because they would have no effect. SqsManagedSseEnabled is false.",
    "ended lease": "Only a message in flight has a visibility to change. The code is InvalidParameterValue.",
    "dead letters": "A message moves when its last lease ends, not at the next receive, and its receive count restarts.",
    "dead-letter queue": "It cannot be deleted while in use, or have a redrive policy of its own.",
    "shorter delay": "A FIFO queue with delayed messages keeps its delay, because theirs cannot be changed.",
    "sender": "Messages have no SenderId, because other protocols could forge it.",
    "late delete": "The latest handle deletes even after its timeout, as in moto. AWS rejects that in FIFO queues.",
}

type Json = dict[str, Any]

ROUND_STEPS, SETTLE_SECONDS_MAX = 200, 10
VALUE, MISSING, UNSUPPORTED = "InvalidParameterValue", "MissingParameter", "AWS.SimpleQueueService.UnsupportedOperation"
COUNTS = ["ApproximateNumberOfMessages" + state for state in ("", "NotVisible", "Delayed")]
VARYING = {"CreatedTimestamp", "LastModifiedTimestamp", "SentTimestamp", "ApproximateFirstReceiveTimestamp", "SenderId",
           "ReceiptHandle", "MessageId"}
IGNORED = {"ResponseMetadata", "Message", "SenderFault"}
NOT_IN_MOTO = {"MD5OfMessageSystemAttributes", "SequenceNumber", "DeadLetterQueueSourceArn"}


class Verdict(NamedTuple):
    """What we must respond where moto cannot be asked: an error code, or success without an effect."""
    rule: str
    code: str = ""


type Case = tuple[Json, Verdict | None]


class Receipt(NamedTuple):
    ours: str
    motos: str
    message: Message


class Difference(Exception):
    pass


def attribute(kind: str, value: str | bytes) -> Json:
    return {"DataType": kind, "BinaryValue" if isinstance(value, bytes) else "StringValue": value}


def invalid(code: str, **values: list[Any]) -> list[Case]:
    return [({name: value}, Verdict("limits", code)) for name in values for value in values[name]]


TEXT = attribute("String", "text")
TRACE = attribute("String", "Root=1-5759e988-bd862e3fe1be46a994272793")
BODIES = ["a", "b", " ", "<x>&amp;\"\\", "line\r\n\ttab", "é漢😀\ufffd", "aGk=", "{}"]
NAMES = ["a", "A", "bar.one", "bar.two", "x-y_z", "7", "n" * 256, "JMSType", "JMS_SQSMessageType", "JMSXGroupID",
         "JMS_SQSCorrelationID", "traceparent", "_AMQ_SCHED_DELIVERY"]
VALUES = [attribute(kind, value) for kind, values in {
    "String": ["byte", " ", "é😀", "true"], "String.boolean": ["true", "1", "no"], "String.é": ["x"],
    "Number": ["0", "-7", "1.5", "2147483648", "9" * 38, "1e3"], "Number.int": ["7", "1.5"], "Number.float": ["0.1"],
    "Binary": [b"\0\xff", b"text"], "Binary.gif": [b"GIF"]}.items() for value in values]
SETTINGS = {"VisibilityTimeout": ["0", "600", "43200"], "DelaySeconds": ["0", "0", "0", "900"],
            "MaximumMessageSize": ["16384", "1048576"], "MessageRetentionPeriod": ["3600", "1209600"],
            "ReceiveMessageWaitTimeSeconds": ["0", "20"]}
BAD_SETTINGS = [
    *invalid("InvalidAttributeValue", VisibilityTimeout=["-1", "43201", "x"], DelaySeconds=["901", ""],
             MaximumMessageSize=["1023", "1048577"], MessageRetentionPeriod=["59", "1209601"],
             ReceiveMessageWaitTimeSeconds=["21"]),
    *invalid("InvalidAttributeName", Unknown=["1"], QueueArn=["x"], delayseconds=["1"]),
    *[({name: value}, Verdict("security", UNSUPPORTED)) for name, value in {
        "Policy": "{}", "KmsMasterKeyId": "key", "SqsManagedSseEnabled": "true",
        "RedriveAllowPolicy": '{"redrivePermission":"denyAll"}'}.items()]]
BAD_MESSAGES = [
    *invalid(MISSING, MessageBody=[""]),
    *invalid("InvalidMessageContents", MessageBody=["\0", "a\x1b", "\ufffe"]),
    *invalid(VALUE, DelaySeconds=[-1, 901], MessageGroupId=["", "a b", "g" * 129],
             MessageDeduplicationId=["", "é", "d" * 129], MessageSystemAttributes=[{"Other": TEXT}],
             MessageAttributes=[
                 {f"a{i}": TEXT for i in range(11)},
                 *[{name: TEXT} for name in ("", "aWs.a", "Amazon.a", ".a", "a.", "a..b", "a b")],
                 *[{"a": attribute(*value)} for value in (("String", ""), ("Text", "x"), ("Number", "x"),
                                                          ("Number", "1" * 39), ("Binary", "x"), ("String", b"x"))]])]


def client(endpoint: str, key: str, secret: str) -> Any:
    config = Config(parameter_validation=False, retries={"total_max_attempts": 1}, proxies={})
    return boto3.client("sqs", REGION, endpoint_url=endpoint, aws_access_key_id=key, aws_secret_access_key=secret,
                        config=config)


def call(sqs: Any, action: str, request: Json) -> Json:
    """Takes a queue's name for its URL, and returns an error as a response."""
    if "QueueUrl" in request:
        request = request | {"QueueUrl": f"{sqs.meta.endpoint_url}/{ACCOUNT}/{request['QueueUrl']}"}
    try:
        return getattr(sqs, action)(**request)
    except ClientError as error:
        return {"Error": error.response["Error"]["Code"], "Message": error.response["Error"].get("Message")}


def normalized(value: Any, name: str = "") -> Any:
    match value:
        case _ if name in VARYING:
            return "*"
        case dict():
            ignored = IGNORED | NOT_IN_MOTO | {"SenderId"}
            members = {key: normalized(member, key) for key, member in value.items() if key not in ignored}
            return {key: member for key, member in members.items() if member not in ({}, [])}
        case list():
            items = [normalized(item) for item in value]
            return items if name == "Messages" else sorted(items, key=lambda i: i["Id"] if isinstance(i, dict) else i)
        case str() if name == "RedrivePolicy":
            return json.loads(value)
        case str() if value.startswith("http://"):
            return value.split("/", 3)[3]
    return value


def arn(name: str) -> str:
    return f"arn:aws:sqs:{REGION}:{ACCOUNT}:{name}"


class Round:
    """A sequence of steps on queues of its own. Each method that ACTIONS names performs one step."""

    def __init__(self, ours: Any, moto: Any, seed: str, seen: Counter[str]) -> None:
        self.ours, self.moto, self.random, self.seen = ours, moto, random.Random(seed), seen
        self.prefix = f"c{uuid.uuid4().hex[:6]}-"
        self.names = [self.prefix + name for name in ("a", "A", "a_" * 36, "a.fifo", "f.fifo")]
        self.queues: dict[str, Queue] = sqs_backends[ACCOUNT][REGION].queues
        self.receipts: dict[str, list[Receipt]] = {}
        self.sent: set[tuple[Queue, str, str]] = set()
        self.motos_ids: dict[str, str] = {}
        self.log: list[str] = []

    def step(self) -> None:
        [action] = self.random.choices(list(ACTIONS), list(ACTIONS.values()))
        if len(self.queues) < 3:
            action = Round.create
        is_any = action is Round.create or self.chance(0.03)
        name = self.random.choice(self.names if is_any else list(self.queues))
        if name in self.queues or action is Round.create:
            action(self, name)
            self.settle(name)
        else:
            self.compare(self.random.choice(["delete_queue", "purge_queue", "receive_message", "list_queue_tags",
                                             "get_queue_attributes", "list_dead_letter_source_queues"]),
                         QueueUrl=name)

    def close(self) -> None:
        for name in sorted(self.names, key=lambda name: not getattr(self.queues.get(name), "dead_letter_queue", None)):
            call(self.ours, "delete_queue", {"QueueUrl": name})
        self.queues.clear()

    # Queues

    def create(self, name: str) -> None:
        settings, verdict = self.settings(name)
        request = {"QueueName": name, "Attributes": settings | ({"FifoQueue": "true"} if ".fifo" in name else {})}
        if name not in self.queues:
            self.receipts[name] = []
            request |= self.some(tags=[{"team": "a"}])
        if not verdict and self.chance(0.1):
            request, verdict = self.random.choice([
                *invalid(VALUE, QueueName=["a b", "a.b", "q" * 81, self.prefix + "plain.fifo"]),
                ({"QueueName": self.prefix + "x", "Attributes": {"FifoQueue": "true"}}, None)])
        self.compare("create_queue", verdict, **request)

    def configure(self, name: str) -> None:
        settings, verdict = self.settings(name)
        if self.chance(0.05):
            settings = {"FifoQueue": str(".fifo" not in name).lower()}
            verdict = Verdict("limits", "InvalidAttributeValue" if ".fifo" in name else "InvalidAttributeName")
        settings = settings or {"DelaySeconds": "0"}
        queue = self.queues[name]
        if not verdict and queue.fifo_queue and int(settings.get("DelaySeconds", 900)) < queue.delay_seconds:
            verdict = Verdict("shorter delay", VALUE) if any(message.delayed for message in queue._messages) else None
        self.compare("set_queue_attributes", verdict, QueueUrl=name, Attributes=settings)

    def settings(self, name: str) -> Case:
        settings = self.some(**SETTINGS)
        if ".fifo" in name:
            settings |= self.some(ContentBasedDeduplication=["true", "false"])
            if name not in self.queues:
                settings |= self.some(DeduplicationScope=["queue", "messageGroup"])
        if self.chance(0.8):
            return settings, None
        of_fifo = invalid("InvalidAttributeName", ContentBasedDeduplication=["true"], DeduplicationScope=["queue"])
        flaw, verdict = self.random.choice(BAD_SETTINGS + ([] if ".fifo" in name else of_fifo))
        return settings | flaw, verdict

    def redrive(self, name: str) -> None:
        others = [other for other in self.names if other != name]
        target = self.random.choice([other for other in others if (".fifo" in other) == (".fifo" in name)]
                                    if self.chance(0.95) else others)
        count = self.random.choice([1, 1, 1, "1", "2", 2, 1000, 0, 1001])
        policy = json.dumps({"deadLetterTargetArn": arn(target), "maxReceiveCount": count})
        verdict = None
        if self.chance(0.1):
            policy = ""
        elif count in (0, 1001):
            verdict = Verdict("limits", "InvalidAttributeValue")
        elif target not in self.queues:
            verdict = Verdict("limits", VALUE)
        elif self.sources(name) or self.queues[target].dead_letter_queue:
            verdict = Verdict("dead-letter queue", VALUE)
        elif (".fifo" in target) != (".fifo" in name):
            verdict = Verdict("limits", VALUE)
        elif any(message.approximate_receive_count >= int(count) for message in self.queues[name].messages):
            self.compare("purge_queue", QueueUrl=name)  # Any later receive would be free to move these.
        self.compare("set_queue_attributes", verdict, QueueUrl=name, Attributes={"RedrivePolicy": policy})

    def sources(self, name: str) -> list[Queue]:
        return [queue for queue in self.queues.values() if queue.dead_letter_queue is self.queues[name]]

    def describe(self, name: str) -> None:
        self.queues[name].sqs_managed_sse_enabled = False  # "security"
        names = ["All", "All", "QueueArn", "RedrivePolicy", "FifoQueue", "Policy", "Unknown", *SETTINGS, *COUNTS]
        self.compare("get_queue_attributes", QueueUrl=name, AttributeNames=self.sample(names, 3))
        self.compare("get_queue_url", QueueName=self.random.choice([name, name.upper(), name + "x"]))

    def tag(self, name: str) -> None:
        keys = self.sample(["team", "Team", "a b", "é", "k" * 128, "漢" * 128], 3)
        if self.chance(0.6):
            tags = {key: self.random.choice(["", "v", "v" * 256]) for key in keys}
            too_many = {f"k{i}": "" for i in range(51)}
            self.compare("tag_queue", QueueUrl=name, Tags=tags if self.chance(0.9) else too_many)
        else:
            self.compare("untag_queue", QueueUrl=name, TagKeys=keys or ["absent"])
        self.compare("list_queue_tags", QueueUrl=name)

    def list_pages(self, name: str) -> None:
        action, member, request = self.random.choice([
            ("list_queues", "QueueUrls", {"QueueNamePrefix": self.prefix + self.random.choice(["", "a", "A", "a_"])}),
            ("list_dead_letter_source_queues", "queueUrls", {"QueueUrl": name})])
        everything = self.compare(action, **request)
        size = self.random.choice([1, 1, 2, 1000, 0, 1001])
        if size in (0, 1001):
            self.compare(action, Verdict("limits", VALUE), **request, MaxResults=size)
            return
        urls, token = everything.get(member, []), {}
        for start in range(0, len(urls), size):
            page = self.ask(action, request | token | {"MaxResults": size})
            self.check(page.get(member), urls[start:start + size], "pages")
            self.check("NextToken" in page, start + size < len(urls), "pages")
            token = {"NextToken": page.get("NextToken")}

    def remove(self, name: str) -> None:
        if self.chance(0.5):
            self.compare("purge_queue", QueueUrl=name)
        else:
            verdict = Verdict("dead-letter queue", VALUE) if self.sources(name) else None
            self.compare("delete_queue", verdict, QueueUrl=name)

    def unknown_to_moto(self, name: str) -> None:
        source, absent, not_found = {"SourceArn": arn(name)}, arn(self.prefix + "absent"), "ResourceNotFoundException"
        action, request, verdict = self.random.choice([
            ("add_permission", {"QueueUrl": name, "Label": "l", "AWSAccountIds": [ACCOUNT], "Actions": ["*"]},
             Verdict("security", UNSUPPORTED)),
            ("remove_permission", {"QueueUrl": name, "Label": "l"}, Verdict("security", UNSUPPORTED)),
            ("send_message", {"QueueUrl": name, "MessageBody": "a", "MessageGroupId": "g", "MessageDeduplicationId": "d",
                              "MessageAttributes": {"n" * 257: TEXT}}, Verdict("limits", VALUE)),
            ("list_message_move_tasks", source, Verdict("moves")),
            ("list_message_move_tasks", {"SourceArn": absent}, Verdict("moves", not_found)),
            ("cancel_message_move_task", {"TaskHandle": str(uuid.UUID(int=0))}, Verdict("moves", not_found)),
            ("start_message_move_task", {"SourceArn": absent}, Verdict("moves", not_found)),
            ("start_message_move_task", source | {"MaxNumberOfMessagesPerSecond": 501}, Verdict("moves", VALUE)),
            ("start_message_move_task", source | {"DestinationArn": absent}, Verdict("moves", not_found))])
        self.compare(action, verdict, **request)

    # Messages

    def send(self, name: str) -> None:
        queue = self.queues[name]

        def to_moto(entry: Json, response: Json) -> Json:
            stored, queue._messages = queue._messages, []  # "duplicates"
            if queue.fifo_queue:
                entry = {key: value for key, value in entry.items() if key != "DelaySeconds"}  # "fifo delay"
            result = call(self.moto, "send_message", {"QueueUrl": name} | entry)
            added, queue._messages = queue._messages, stored
            for message in added:
                scope = message.group_id if queue.deduplication_scope == "messageGroup" else ""
                if (key := (queue, scope, message.deduplication_id or message.id)) not in self.sent:
                    self.sent.add(key)
                    self.motos_ids[response.get("MessageId", "")] = message.id
                    stored.append(message)
            return result

        self.perform("send_message", name, lambda: self.message(queue), to_moto)

    def message(self, queue: Queue) -> Case:
        entry = {"MessageBody": self.random.choice(BODIES) * self.random.choice([1, 1, 2, 99])} | self.some(
            MessageAttributes=[{name: self.random.choice(VALUES) for name in self.sample(NAMES, 10)}],
            MessageSystemAttributes=[{"AWSTraceHeader": TRACE}],
            DelaySeconds=[0] if queue.fifo_queue else [0, 0, 900], MessageGroupId=["g"])
        flaws = BAD_MESSAGES + invalid(VALUE, MessageDeduplicationId=["d"])
        if queue.fifo_queue:
            entry["MessageGroupId"] = self.random.choice(["g", "G", "!~" * 64])
            if not queue.content_based_deduplication or self.chance(0.5):
                entry["MessageDeduplicationId"] = self.random.choice(["", "d" * 126]) + str(self.random.randrange(40))
            flaws = BAD_MESSAGES + invalid(VALUE, DelaySeconds=[1])
            flaws += 3 * [({"MessageGroupId": None}, Verdict("entries", MISSING))]
            if not queue.content_based_deduplication:
                flaws += 3 * [({"MessageDeduplicationId": None}, Verdict("entries", VALUE))]
        if queue.maximum_message_size == 16384:
            flaws += 3 * invalid(VALUE, MessageBody=["é" * 8193],
                                 MessageAttributes=[{"a": attribute("Binary", bytes(16384))}])
        flaw, verdict = self.random.choice(flaws) if self.chance(0.2) else ({}, None)
        return {key: value for key, value in (entry | flaw).items() if value is not None}, verdict

    def receive(self, name: str) -> None:
        queue = self.queues[name]
        request = {"QueueUrl": name, "WaitTimeSeconds": 0} | self.some(
            0.6, MaxNumberOfMessages=[1, 2, 10, 10], VisibilityTimeout=[0, 600, 43200],
            MessageAttributeNames=[["All"], [".*"], ["bar.*", "a"], self.sample(NAMES, 4)])
        request[self.random.choice(["AttributeNames", "MessageSystemAttributeNames"])] = self.sample(
            ["All", "All", "ApproximateReceiveCount", "MessageGroupId", "SentTimestamp", "AWSTraceHeader"], 2)
        if queue.visibility_timeout == 30:
            request.setdefault("VisibilityTimeout", 600)
        if self.chance(0.1):
            flaw, verdict = self.random.choice(invalid(VALUE, VisibilityTimeout=[-1]) + [(flaw, None) for flaw in (
                {"MaxNumberOfMessages": 0}, {"MaxNumberOfMessages": 11}, {"WaitTimeSeconds": 21},
                {"VisibilityTimeout": 43201})])
            self.compare("receive_message", verdict, **request | flaw)
            return
        ours = self.ask("receive_message", request)
        received = ours.get("Messages", [])
        self.follow_choice(queue, [self.motos_ids.get(message["MessageId"], "") for message in received])
        wanted = request.get("MessageAttributeNames", [])
        prefixes = tuple(pattern[:-2] for pattern in wanted if pattern.endswith(".*"))  # "patterns"
        motos = call(self.moto, "receive_message",
                     request | {"MessageAttributeNames": wanted + [n for n in NAMES if n.startswith(prefixes)]})
        self.check(normalized(ours), normalized(motos))
        for attributes in [message.get("Attributes", {}) for message in received]:
            if "MessageDeduplicationId" in attributes:  # Only All selects it here.
                self.check(len(attributes.get("SequenceNumber", "")), 20, "members")
        for mine, other in zip(received, motos.get("Messages", [])):
            self.check(self.motos_ids.get(mine["MessageId"]), other["MessageId"])
            message = next(message for message in queue._messages if message.id == other["MessageId"])
            self.receipts[name].append(Receipt(mine["ReceiptHandle"], other["ReceiptHandle"], message))
            self.log.append(f"  received {mine['ReceiptHandle']} {mine['Body'][:20]!r}, group {message.group_id!s:.5}")
            self.seen["received"] += 1

    def follow_choice(self, queue: Queue, ids: list[str]) -> None:
        """Makes moto prefer the messages that we chose, or for a FIFO queue only their groups."""
        rest, first = list(queue._messages), []
        for chosen in [message for id_ in ids for message in queue._messages if message.id == id_]:
            first.append(next(m for m in rest if m.group_id == chosen.group_id) if queue.fifo_queue else chosen)
            rest.remove(first[-1])
        queue._messages = first + rest
        queue._pending_messages = {message for message in queue._messages if not message.visible}

    def delete(self, name: str) -> None:
        self.use_handles("delete_message", name)

    def change_visibility(self, name: str) -> None:
        self.use_handles("change_message_visibility", name)

    def use_handles(self, action: str, name: str) -> None:
        queue, recent = self.queues[name], self.receipts[name][-8:]
        self.random.shuffle(recent)
        motos_handles = {receipt.ours: receipt.motos for receipt in recent}
        used: list[Message] = []

        def entry() -> Case:
            members = {} if action == "delete_message" else {"VisibilityTimeout": self.random.choice([0, 0, 0, 600])}
            unused = [receipt for receipt in recent if receipt.message not in used]
            if not unused or self.chance(0.05):
                return members | {"ReceiptHandle": "malformed"}, None
            ours, motos, message = unused[0]
            used.append(message)
            is_stored, is_latest = message in queue._messages, message.receipt_handle == motos
            verdict = None
            if members and self.chance(0.1):
                members, verdict = self.random.choice(invalid(VALUE, VisibilityTimeout=[-1, 43201]))
            elif is_stored and is_latest and not message.visible:
                pass
            elif members:
                verdict = Verdict("ended lease", VALUE)
            elif is_stored and not is_latest and queue.fifo_queue:
                verdict = Verdict("old handle", VALUE)
            elif not (is_stored and is_latest):
                verdict = Verdict("old handle")
            return members | {"ReceiptHandle": ours}, verdict

        self.perform(action, name, entry, lambda members, _: call(self.moto, action, members | {
            "QueueUrl": name, "ReceiptHandle": motos_handles.get(members["ReceiptHandle"], "malformed")}))

    def perform(self, action: str, name: str, draw: Callable[[], Case], to_moto: Callable[[Json, Json], Json]) -> None:
        """Performs an action once or as a batch. Moto gets the entries singly, because of "entries" and "members"."""
        if self.chance(0.6):
            entry, verdict = draw()
            ours = self.ask(action, {"QueueUrl": name} | entry)
            self.judge(ours, verdict, lambda: to_moto(entry, ours))
        elif self.chance(0.15):
            ids, code = self.random.choice([([], "EmptyBatchRequest"), ("abcdefghijk", "TooManyEntriesInBatchRequest"),
                                            ("aba", "BatchEntryIdsNotDistinct"), ("a.", "InvalidBatchEntryId"),
                                            (["i" * 81], "InvalidBatchEntryId")])
            self.compare(action + "_batch", Verdict("limits", "AWS.SimpleQueueService." + code), QueueUrl=name,
                         Entries=[draw()[0] | {"Id": id_} for id_ in ids])
        else:
            cases = {f"e{i}": draw() for i in range(self.random.choice([1, 2, 3, 4, 10]))}
            entries = [entry | {"Id": id_} for id_, (entry, _) in cases.items()]
            response = self.ask(action + "_batch", {"QueueUrl": name, "Entries": entries})
            results = [(result.pop("Id"), result) for result in response.get("Successful", [])]
            results += [(result["Id"], result["SenderFault"] and {"Error": result["Code"]})
                        for result in response.get("Failed", [])]
            self.check(sorted(id_ for id_, _ in results), list(cases))
            for id_, ours in sorted(results):
                self.log.append(f"  entry {id_}")
                self.judge(ours, cases[id_][1], lambda: to_moto(cases[id_][0], ours))

    def settle(self, name: str) -> None:
        """Awaits equal counts, which are approximate: a message may take a moment to return or to move."""
        if not (queue := self.queues.get(name)):
            return
        if target := queue.dead_letter_queue:  # "dead letters"
            for message in queue.messages:
                if message.approximate_receive_count >= queue.redrive_policy["maxReceiveCount"]:
                    queue._messages.remove(message)
                    message.approximate_receive_count = 0
                    target._messages.append(message)
                    self.seen["dead letters"] += 1
        for each in filter(None, (queue, target)):
            request, deadline = {"QueueUrl": each.name, "AttributeNames": COUNTS}, time.monotonic() + SETTLE_SECONDS_MAX
            expected = {count: str(each.attributes[count]) for count in COUNTS}
            while (ours := call(self.ours, "get_queue_attributes", request).get("Attributes")) != expected:
                if time.monotonic() > deadline:
                    self.check({each.name: ours}, {each.name: expected})
                time.sleep(0.01)

    # Comparing

    def compare(self, action: str, verdict: Verdict | None = None, **request: Any) -> Json:
        ours = self.ask(action, request)
        self.judge(ours, verdict, lambda: call(self.moto, action, request))
        return ours

    def ask(self, action: str, request: Json) -> Json:
        response = call(self.ours, action, request)
        text = re.sub(r"(.{1,12}?)\1{20,}", r"\1\1…", str(request))
        self.log.append(f"{action} {text} -> {response.get('Error', 'OK')} {response.get('Message', '')}")
        return response

    def judge(self, ours: Json, verdict: Verdict | None, ask_moto: Callable[[], Json]) -> None:
        if verdict:
            self.check(normalized(ours), {"Error": verdict.code} if verdict.code else {}, verdict.rule)
        else:
            self.check(normalized(ours), normalized(ask_moto()))

    def check(self, ours: Any, expected: Any, rule: str = "moto") -> None:
        self.seen[rule] += 1
        if ours != expected:
            raise Difference(
                f"ours:     {ours}\nexpected: {expected}\nby:       {KNOWN.get(rule, rule)}")

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def sample(self, values: list[str], count_max: int) -> list[str]:
        return self.random.sample(values, self.random.randint(0, count_max))

    def some(self, probability: float = 0.3, **choices: list[Any]) -> Json:
        return {name: self.random.choice(values) for name, values in choices.items() if self.chance(probability)}


ACTIONS = {Round.create: 5, Round.configure: 4, Round.redrive: 8, Round.describe: 4, Round.tag: 3, Round.list_pages: 3,
           Round.remove: 2, Round.unknown_to_moto: 2, Round.send: 24, Round.receive: 26, Round.delete: 10,
           Round.change_visibility: 12}


def main(endpoint: str, seed: str, steps: int) -> None:
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
    server.start()
    ours = client(endpoint, os.environ["QUORUMMQ_SECRET_ID"], os.environ["QUORUMMQ_SECRET_KEY"])
    moto = client("http://127.0.0.1:%d" % server.get_host_and_port()[1], "moto", "moto")
    seen: Counter[str] = Counter()
    done = 0
    while done < steps:
        with closing(Round(ours, moto, f"{seed} {done}", seen)) as current:
            try:
                for _ in range(min(ROUND_STEPS, steps - done)):
                    done += 1
                    current.step()
            except Difference as difference:
                sys.exit("\n".join([*current.log, f"Difference with seed {seed} in step {done}:", str(difference)]))
    print(f"Seed {seed}: {steps} steps without an unknown difference. Checked: {dict(seen.most_common())}")


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]))
