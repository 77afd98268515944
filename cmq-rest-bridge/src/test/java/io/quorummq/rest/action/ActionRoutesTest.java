/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins how each action finds its shard in a spread tenant. A new action fails here until it is listed. */
final class ActionRoutesTest {
    private static final Map<String, String> NAMES = Map.of(
            "queueName",
            "q",
            "topicName",
            "t",
            "deadLetterQueueName",
            "dead",
            "moveId",
            "7",
            "connectionId",
            "c",
            "tenantName",
            "acme");

    /** The route of each action when its request has all of the parameters above. */
    private static final String ROUTES = """
            queue q: BatchDeleteMessage BatchExtendLease BatchReceiveMessage BatchReleaseMessage BatchSendMessage
            queue q: ClearQueue ConfirmTransaction DeadLetterMessage DeleteMessage DeleteQueue
            queue q: ExtendLease GetQueueAttributes PreviewQueueAttributes QueryQueueRoute ReceiveMessage
            queue q: ReceiveTransactionQuery ReleaseMessage RewindQueue SendMessage SetQueueAttributes
            queue q: UnbindDeadLetterQueue
            queue q: cmq:ClearQueue cmq:DeleteQueue cmq:ModifyQueueAttribute cmq:RewindQueue
            queue q: cmq:UnbindDeadLetter tdmq:ClearCmqQueue tdmq:DeleteCmqQueue
            queue q: tdmq:DescribeCmqQueueDetail tdmq:DescribeMqMsgTrace tdmq:ModifyCmqQueueAttribute
            queue q: tdmq:RewindCmqQueue tdmq:SendCmqMsg tdmq:UnbindCmqDeadLetter
            owner of q: CreateQueue DeclareQueue cmq:CreateQueue tdmq:CreateCmqQueue
            owner of t: BatchPublishMessage ClearSubscriptionFilterTags CreateTopic DeclareTopic DeleteTopic
            owner of t: GetSubscriptionAttributes GetTopicAttributes ListSubscriptionByTopic PublishMessage
            owner of t: QueryMessageTrace QueryTopicRoute SetSubscriptionAttributes SetTopicAttributes Subscribe Unsubscribe
            owner of t: cmq:ClearSubscriptionFilterTags cmq:CreateSubscribe cmq:CreateTopic cmq:DeleteSubscribe
            owner of t: cmq:DeleteTopic cmq:DescribeSubscriptionDetail cmq:ModifySubscriptionAttribute
            owner of t: cmq:ModifyTopicAttribute tdmq:ClearCmqSubscriptionFilterTags tdmq:CreateCmqSubscribe
            owner of t: tdmq:CreateCmqTopic tdmq:DeleteCmqSubscribe tdmq:DeleteCmqTopic tdmq:DescribeCmqSubscriptionDetail
            owner of t: tdmq:DescribeCmqTopicDetail tdmq:ModifyCmqSubscriptionAttribute tdmq:ModifyCmqTopicAttribute
            owner of t: tdmq:PublishCmqMsg DescribeSubscriptions RetrySubscription TailTopic DescribeTopics RemoveTopic
            queue dead: ListDeadLetterSourceQueues cmq:DescribeDeadLetterSourceQueues
            queue dead: tdmq:DescribeCmqDeadLetterSourceQueues
            holder of queue q: BrowseMessages DescribeConsumers DescribeQueues DiscardMessages MoveMessages PurgeQueue
            holder of queue q: PutMessage RemoveQueue CloseConsumer PauseQueue ResumeQueue SetAckTimeout
            holder of queue q: ListQuarantined ExportQuarantined RetryQuarantined DiscardQuarantined
            holder of queue q: ReadMessageBody
            holder of connection c: CloseConnection
            holder of queue q: DescribeHistory TailQueue CancelMessage RescheduleMessage ExportMessages ImportMessages
            home: DescribeAddressSettings DescribeDefaults
            holder of move 7: CancelMove DescribeMoves
            all shards: DescribeConnections DescribeDeadLetters DescribeOverview ListQueue ListTopic
            all shards: cmq:DescribeQueueDetail cmq:DescribeTopicDetail tdmq:DescribeCmqQueues tdmq:DescribeCmqTopics
            home: CreateTenant DeleteTenant DescribeTenants SetTenantAttributes
            """;

    private final ActionRegistry actions = new ActionRegistry(List.of());

    @Test
    void everyActionSaysHowItIsRouted() {
        var expected = new TreeMap<String, String>();
        ROUTES.lines().forEach(line -> {
            var parts = line.split(": ", 2);
            Stream.of(parts[1].split(" ", -1)).forEach(action -> expected.put(action, parts[0]));
        });

        var routes = new TreeMap<String, String>();
        actions.names().forEach(action -> routes.put(action, routeOf(action, NAMES)));

        assertThat(routes).containsExactlyEntriesOf(expected);
    }

    @Test
    void requestWithoutItsNameIsRoutedSoThatAShardCanRejectIt() {
        assertThat(actions.names())
                .allSatisfy(action -> assertThat(routeOf(action, Map.of("limit", "x", "sort", "x")))
                        .isIn("home", "all shards"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            PublishMessage,                     TopicName,       t,     owner of t
            tdmq:UnbindCmqDeadLetter,           sourceQueueName, q,     queue q
            QueryMessageTrace,                  queueName,       q,     queue q
            tdmq:DescribeMqMsgTrace,            topicName,       t,     owner of t
            DeclareQueue,                       address,         t,     owner of t
            DescribeQueues,                     topicName,       t,     owner of t
            DescribeQueues,                     searchWord,      q,     all shards
            DescribeTopics,                     searchWord,      t,     all shards
            DescribeSubscriptions,              failing,         1,     all shards
            DescribeHistory,                    allowPartial,    1,     all shards
            DescribeAddressSettings,            address,         q,     owner of q
            DescribeMoves,                      searchWord,      q,     all shards
            tdmq:DescribeCmqSubscriptionDetail, queryType,       queue, all shards
            SendMessage,                        queueName,       ID:h:1:2, holder of queue ID:h:1:2
            """)
    void otherParametersThatNameAQueueOrTopicRouteToo(String action, String parameter, String value, String route) {
        assertThat(routeOf(action, Map.of(parameter, value))).isEqualTo(route);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FindQueue", "Locate", "ListReferences", "UnsubscribeQueue", "DiscardWaitingMessages"})
    void clientsCannotCallTheActionsOfShards(String action) {
        assertThat(actions.namedByShard(action).name()).isEqualTo(action);
        assertThatThrownBy(() -> actions.named(action)).isInstanceOf(CmqException.class);
    }

    private String routeOf(String action, Map<String, String> parameters) {
        var route = actions.named(action).route(new RequestParams(parameters));
        if (route instanceof Route.Owner owner) {
            return "owner of " + owner.name();
        }
        if (route instanceof Route.NamedQueue queue) {
            return "queue " + queue.name();
        }
        if (route instanceof Route.QueueHolder holder) {
            return "holder of queue " + holder.name();
        }
        if (route instanceof Route.MoveHolder holder) {
            return "holder of move " + holder.id();
        }
        if (route instanceof Route.ConnectionHolder holder) {
            return "holder of connection " + holder.id();
        }
        return route instanceof Route.Merged ? "all shards" : "home";
    }
}
