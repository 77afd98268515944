/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.MatrixAction.action;
import static io.quorummq.queues.MatrixAction.done;
import static io.quorummq.queues.MatrixAction.optional;
import static io.quorummq.queues.MatrixAction.rejected;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Defines the actions of the test matrix, and lists the commands that the matrix does not cover. */
final class ActionMatrix {
    private static final String BY_COUNT =
            "deadLetterPolicy={\"deadLetterQueue\":\"DEAD\",\"policy\":0,\"maxReceiveCount\":%d}";
    private static final String BY_AGE =
            "deadLetterPolicy={\"deadLetterQueue\":\"DEAD\",\"policy\":1,\"maxTimeToLive\":43200}";

    /** The actions on a queue. Attributes are set to values that no test message violates. */
    static final List<MatrixAction> ACTIONS = List.of(
            action(
                    "look",
                    ExpectedEffect.NONE,
                    "queue list QUEUE",
                    "queue show QUEUE",
                    "queue browse QUEUE",
                    "queue consumers QUEUE",
                    "DescribeQueues queueName=QUEUE",
                    "DescribeConsumers queueName=QUEUE",
                    "DescribeHistory queueName=QUEUE",
                    "DescribeAddressSettings address=QUEUE",
                    "DescribeDefaults",
                    "BrowseMessages queueName=QUEUE state=delayed",
                    "queue browse QUEUE --state all --text x",
                    "queue purge QUEUE --dry-run",
                    "ExportMessages queueName=QUEUE state=all",
                    "ListQueue searchWord=QUEUE",
                    "GetQueueAttributes queueName=QUEUE",
                    "QueryQueueRoute queueName=QUEUE",
                    "PreviewQueueAttributes queueName=QUEUE msgRetentionSeconds=30",
                    "ListDeadLetterSourceQueues deadLetterQueueName=QUEUE"),
            action(
                    "create-again",
                    ExpectedEffect.NONE,
                    rejected("queue create QUEUE"),
                    done("DeclareQueue queueName=QUEUE"),
                    rejected("CreateQueue queueName=QUEUE msgRetentionSeconds=60")),
            action("maxMsgHeapNum", ExpectedEffect.NONE, "queue set QUEUE maxMsgHeapNum=1000000"),
            action("pollingWaitSeconds", ExpectedEffect.NONE, "queue set QUEUE pollingWaitSeconds=1"),
            action("visibilityTimeout", ExpectedEffect.NONE, "queue set QUEUE visibilityTimeout=5"),
            action("maxMsgSize", ExpectedEffect.NONE, "queue set QUEUE maxMsgSize=1024"),
            action("msgRetentionSeconds", ExpectedEffect.NONE, "queue set QUEUE msgRetentionSeconds=1296000"),
            action("rates", ExpectedEffect.NONE, "queue set QUEUE maxQps=100000", "queue set QUEUE maxBps=100000000"),
            action(
                    "half",
                    ExpectedEffect.NONE,
                    done("queue set QUEUE transaction=1"),
                    done("queue set QUEUE firstQueryInterval=600"),
                    done("queue set QUEUE maxQueryCount=3"),
                    done("SendMessage queueName=QUEUE msgBody=half transaction=1"),
                    rejected("ConfirmTransaction queueName=QUEUE msgId=1 state=commit"),
                    optional("ReceiveTransactionQuery queueName=QUEUE pollingWaitSeconds=0")),
            action("orderedGroups", ExpectedEffect.NONE, "queue set QUEUE orderedGroups=1"),
            action(
                    "pause",
                    ExpectedEffect.NONE,
                    done("queue set QUEUE ackTimeoutSeconds=600"),
                    done("queue set QUEUE retryDelayMillis=1"),
                    done("queue set QUEUE retryMultiplier=1.5"),
                    done("queue set QUEUE maxRetryDelayMillis=2"),
                    done("queue set QUEUE retryJitter=0.1"),
                    done("queue set QUEUE defaultDelaySeconds=0"),
                    done("queue set QUEUE timedDeduplication=1"),
                    done("queue set QUEUE groupDeduplication=1"),
                    done("queue set QUEUE contentDeduplication=0"),
                    done("queue set QUEUE groupBatches=1"),
                    done("queue set QUEUE lateDeletes=1"),
                    done("queue set QUEUE plainLeases=1"),
                    done("SetAckTimeout queueName=QUEUE ackTimeoutSeconds=604800"),
                    optional("TailQueue queueName=QUEUE"), // A tenant can have only 32 tails at once.
                    done("queue pause QUEUE"),
                    done("PauseQueue queueName=QUEUE"),
                    rejected("CloseConsumer queueName=QUEUE consumerId=1"),
                    done("queue resume QUEUE"),
                    done("ResumeQueue queueName=QUEUE")),
            action("rewindSeconds", ExpectedEffect.NONE, "queue set QUEUE rewindSeconds=60"),
            action(
                    "trace",
                    ExpectedEffect.NONE,
                    "queue set QUEUE trace=1",
                    "trace QUEUE --from=-1m",
                    "QueryMessageTrace queueName=QUEUE"),
            action(
                    "no-limits",
                    ExpectedEffect.NONE,
                    "queue create DEAD",
                    "queue set QUEUE " + BY_COUNT.formatted(1),
                    "queue set QUEUE --no-limits visibilityTimeout=none deadLetterPolicy=none"),
            action(
                    "misspelled",
                    ExpectedEffect.NONE,
                    optional("SetQueueAttributes queueName=QUEUE visibilityTimout=5")),
            action(
                    "bind-by-count",
                    ExpectedEffect.NONE,
                    "queue create DEAD",
                    "queue set QUEUE " + BY_COUNT.formatted(2)),
            action("bind-by-age", ExpectedEffect.OLD_ONES_DEAD, "queue create DEAD", "queue set QUEUE --yes " + BY_AGE),
            action(
                    "unbind",
                    ExpectedEffect.NONE,
                    "queue create DEAD",
                    "queue set QUEUE " + BY_COUNT.formatted(1),
                    "UnbindDeadLetterQueue queueName=QUEUE"),
            action(
                    "rewind",
                    ExpectedEffect.NONE,
                    rejected("queue rewind QUEUE --to=-1m"),
                    done("queue set QUEUE rewindSeconds=60"),
                    done("queue rewind QUEUE --to=-1s --dry-run"),
                    done("queue rewind QUEUE --to=-1s"),
                    rejected("RewindQueue queueName=QUEUE startConsumeTime=1")),
            action(
                    "quarantine",
                    ExpectedEffect.NONE,
                    done("quarantine list QUEUE"),
                    done("ListQuarantined queueName=QUEUE"),
                    rejected("ExportQuarantined queueName=QUEUE msgId=1"),
                    done("quarantine retry QUEUE --all"),
                    rejected("RetryQuarantined queueName=QUEUE"),
                    rejected("quarantine discard QUEUE 1"),
                    done("DiscardQuarantined queueName=QUEUE all=1")),
            action("clear", ExpectedEffect.EMPTY, "queue clear QUEUE", "ClearQueue queueName=QUEUE"),
            action(
                    "delete",
                    ExpectedEffect.DELETED,
                    done("queue delete QUEUE"),
                    rejected("queue delete QUEUE"),
                    rejected("queue clear QUEUE"),
                    rejected("DeleteQueue queueName=QUEUE")),
            action("purge", ExpectedEffect.EMPTY, "queue purge QUEUE --yes", "PurgeQueue queueName=QUEUE"),
            action("discard", ExpectedEffect.TWO_TAKEN, "queue purge QUEUE --yes --max 2"),
            action(
                    "move",
                    ExpectedEffect.MOVED,
                    done("queue create DEAD maxMsgSize=none"),
                    optional("queue redrive QUEUE"),
                    rejected("MoveMessages queueName=QUEUE targetQueue=QUEUE"),
                    rejected("DiscardMessages queueName=QUEUE selector=("),
                    done("queue move QUEUE DEAD")),
            action(
                    "remove",
                    ExpectedEffect.DELETED,
                    done("RemoveQueue queueName=QUEUE"),
                    rejected("RemoveQueue queueName=QUEUE")),
            action(
                    "put",
                    ExpectedEffect.THREE_MORE,
                    "PutMessage queueName=QUEUE msgBody=1st",
                    "PutMessage queueName=QUEUE msgBody=2nd",
                    "PutMessage queueName=QUEUE msgBody=3rd"),
            action("make-anew", ExpectedEffect.EMPTY, "queue delete QUEUE", "queue create QUEUE"),
            action(
                    "send",
                    ExpectedEffect.THREE_MORE,
                    "send QUEUE 1st",
                    "SendMessage queueName=QUEUE msgBody=2nd",
                    "BatchSendMessage queueName=QUEUE msgBody.1=3rd"),
            action(
                    "publish",
                    ExpectedEffect.THREE_MORE,
                    done("topic create QUEUE-news maxMsgSize=2048"),
                    done("topic set QUEUE-news maxMsgSize=1024"),
                    done("topic list QUEUE"),
                    done("DeclareTopic topicName=QUEUE-news"),
                    done("topic show QUEUE-news"),
                    optional("TailTopic topicName=QUEUE-news"),
                    rejected("CreateTopic topicName=QUEUE-news"),
                    done("SetTopicAttributes topicName=QUEUE-news maxMsgSize=4096"),
                    done("GetTopicAttributes topicName=QUEUE-news"),
                    done("ListTopic searchWord=QUEUE"),
                    done("QueryTopicRoute topicName=QUEUE-news"),
                    done("subscription create QUEUE-news all QUEUE filterTag=other"),
                    rejected("PublishMessage topicName=QUEUE-news msgBody=nobody"),
                    done("subscription set QUEUE-news all --no-tags"),
                    done("subscription list QUEUE-news"),
                    done("subscription show QUEUE-news all"),
                    done("SetSubscriptionAttributes topicName=QUEUE-news subscriptionName=all filterTag.1=other"),
                    done("ClearSubscriptionFilterTags topicName=QUEUE-news subscriptionName=all"),
                    done("GetSubscriptionAttributes topicName=QUEUE-news subscriptionName=all"),
                    done("ListSubscriptionByTopic topicName=QUEUE-news"),
                    done("DescribeSubscriptions topicName=QUEUE-news"),
                    rejected("subscription retry QUEUE-news all"),
                    rejected("RetrySubscription topicName=QUEUE-news subscriptionName=all"),
                    done("publish QUEUE-news 1st"),
                    done("PublishMessage topicName=QUEUE-news msgBody=2nd"),
                    done("BatchPublishMessage topicName=QUEUE-news msgBody.1=3rd"),
                    rejected("DeleteTopic topicName=QUEUE-news"),
                    rejected("RemoveTopic topicName=QUEUE-news"),
                    done("subscription delete QUEUE-news all"),
                    done("Subscribe topicName=QUEUE-news subscriptionName=all protocol=queue endpoint=QUEUE"),
                    done("Unsubscribe topicName=QUEUE-news subscriptionName=all"),
                    done("topic delete QUEUE-news")),
            action(
                    "receive",
                    ExpectedEffect.TWO_TAKEN,
                    optional("receive QUEUE --delete"),
                    optional("ReceiveMessage queueName=QUEUE pollingWaitSeconds=0"),
                    optional("ExtendLease queueName=QUEUE HANDLES visibilityTimeout=600"),
                    optional("ReleaseMessage queueName=QUEUE HANDLES"),
                    optional("ReceiveMessage queueName=QUEUE pollingWaitSeconds=0 visibilityTimeout=600"),
                    optional("DeleteMessage queueName=QUEUE HANDLES")),
            action(
                    "receive-all",
                    ExpectedEffect.ALL_TAKEN,
                    optional("BatchReceiveMessage queueName=QUEUE numOfMsg=16 pollingWaitSeconds=0"),
                    optional("BatchExtendLease queueName=QUEUE HANDLES"),
                    optional("BatchReleaseMessage queueName=QUEUE HANDLES"),
                    rejected("DeadLetterMessage queueName=QUEUE receiptHandle=1"),
                    optional("BatchReceiveMessage queueName=QUEUE numOfMsg=16 pollingWaitSeconds=0"),
                    optional("BatchDeleteMessage queueName=QUEUE HANDLES")));

    /** The node-wide operations, which run once while the messages of all cases are present. */
    static final MatrixAction OF_THE_NODE = action(
            "of-the-node",
            ExpectedEffect.NONE,
            done("cluster status"),
            done("cluster verify"),
            done("shard list"),
            done("shard outboxes"),
            done("config diff"),
            done("config apply"),
            done("config history"),
            done("config show"),
            done("config rollback"),
            done("cluster plan"),
            done("cluster copies 3"),
            done("cluster zone n1 east"),
            done("cluster maintenance off"),
            done("cluster auto-split off"),
            done("connections"),
            done("queue dead-letters"),
            done("queue moves"),
            done("DescribeOverview"),
            done("DescribeTopics limit=10"),
            done("DescribeConnections limit=10"),
            done("DescribeDeadLetters limit=10"),
            done("DescribeMoves limit=10"),
            done("definitions export DIRECTORY.json"),
            done("definitions import DIRECTORY.json"),
            rejected("quarantine export DLQ 1 DIRECTORY.bin"),
            rejected("queue cancel 1"),
            rejected("CancelMove moveId=1"),
            rejected("CloseConnection connectionId=1"),
            rejected("message extend DLQ 1 --visibility-timeout 5"),
            rejected("message release DLQ 1"),
            rejected("message dead-letter DLQ 1"),
            rejected("message delete DLQ 1"),
            rejected("message cancel DLQ 1"),
            rejected("message reschedule DLQ 1 --delay 0"),
            rejected("ReadMessageBody queueName=DLQ msgId=1"),
            rejected("CancelMessage queueName=DLQ msgId=1"),
            rejected("RescheduleMessage queueName=DLQ msgId=1 delaySeconds=0"),
            done("queue export ExpiryQueue DIRECTORY.jsonl"),
            done("queue import ExpiryQueue DIRECTORY.jsonl"),
            done("ImportMessages queueName=DLQ"),
            done("credential add AKIDother --role=quorummq-full-access"),
            done("credential set AKIDother --new-key"),
            done("credential list"),
            done("tenant create acme maxQueues=1"),
            done("tenant set acme maxQps=5"),
            done("tenant list"),
            done("tenant show acme"),
            done("DescribeTenants limit=10"),
            rejected("CreateTenant tenantName=acme"),
            done("SetTenantAttributes tenantName=acme maxQps=none"),
            done("tenant delete acme"),
            rejected("DeleteTenant tenantName=acme"),
            done("credential remove AKIDother"),
            done("backup DIRECTORY"));

    /** The remaining commands, each with the reason why it is not tested here. */
    static final Map<String, String> OTHER_COMMANDS = Map.ofEntries(
            Map.entry("cluster add", "needs a second node"),
            Map.entry("cluster drain", "needs a second node"),
            Map.entry("cluster remove", "needs a second node"),
            Map.entry("cluster replace", "needs a second node"),
            Map.entry("cluster transfer", "needs a second node"),
            Map.entry("shard split", "changes the node of the table for good"),
            Map.entry("shard add", "changes the node of the table for good"),
            Map.entry("shard outbox", "needs a second shard"),
            Map.entry("shard discard", "needs a second shard"),
            Map.entry("shard resolve", "needs a second shard"),
            Map.entry("cluster renew-certificates", "needs certificates"),
            Map.entry("run", "starts the node of the table"),
            Map.entry("create", "makes the home of a node"),
            Map.entry("demo", "has a cluster of its own"),
            Map.entry("bench", "uses queues of its own"),
            Map.entry("shard recover", "needs a shard without a majority"),
            Map.entry("cluster resume", "needs a restored cluster"),
            Map.entry("standby create", "needs a second site"),
            Map.entry("standby status", "needs a second site"),
            Map.entry("standby switchover", "needs a second site"),
            Map.entry("standby promote", "needs a second site"),
            Map.entry("standby remove", "needs a second site"),
            Map.entry("queue tail", "waits for new messages"),
            Map.entry("topic tail", "waits for new messages"),
            Map.entry("plugins", "uses no queue"),
            Map.entry("restore", "makes new homes"),
            Map.entry("import", "begins a new cluster"),
            Map.entry("check", "reads a configuration"),
            Map.entry("class-archive", "makes a file of classes"),
            Map.entry("completion", "prints a script"),
            Map.entry("status", "is short for cluster status"),
            Map.entry("version", "prints"),
            Map.entry("help", "prints"));

    private ActionMatrix() {}

    /** Returns every combination of action, queue origin and message state. */
    static List<MatrixCase> cells() {
        return ACTIONS.stream()
                .flatMap(action -> Stream.of(QueueOrigin.values())
                        .flatMap(origin ->
                                Stream.of(MessageState.values()).map(state -> new MatrixCase(action, origin, state))))
                .filter(cell -> !cell.origin().isQualified() || appliesToQualified(cell))
                .toList();
    }

    /** Returns a quarter of the cases, in which the origins take turns for each action and state. */
    static List<MatrixCase> sample() {
        return cells().stream()
                .filter(cell -> (ACTIONS.indexOf(cell.action())
                                        + cell.state().ordinal()
                                        + cell.origin().ordinal())
                                % 4
                        == 0)
                .toList();
    }

    /** Omits the actions that such queues reject, and the states in which siblings share nothing. */
    private static boolean appliesToQualified(MatrixCase cell) {
        return switch (cell.action().name()) {
            case "rewind", "rewindSeconds", "publish", "create-again", "make-anew" -> false;
            case "half", "trace" -> cell.origin() == QueueOrigin.ANYCAST && cell.state() == MessageState.WAITING;
            default ->
                switch (cell.state()) {
                    case WAITING -> true;
                    case LEASED, DELAYED, PAGED, LARGE -> cell.action().effect() != ExpectedEffect.NONE;
                    default -> false;
                };
        };
    }
}
