/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.rest.action.management.BrowseMessages;
import io.quorummq.rest.action.management.CancelMessage;
import io.quorummq.rest.action.management.CancelMove;
import io.quorummq.rest.action.management.CloseConnection;
import io.quorummq.rest.action.management.CloseConsumer;
import io.quorummq.rest.action.management.DeclareQueue;
import io.quorummq.rest.action.management.DeclareTopic;
import io.quorummq.rest.action.management.DescribeAddressSettings;
import io.quorummq.rest.action.management.DescribeConnections;
import io.quorummq.rest.action.management.DescribeConsumers;
import io.quorummq.rest.action.management.DescribeDeadLetters;
import io.quorummq.rest.action.management.DescribeDefaults;
import io.quorummq.rest.action.management.DescribeHistory;
import io.quorummq.rest.action.management.DescribeMoves;
import io.quorummq.rest.action.management.DescribeOverview;
import io.quorummq.rest.action.management.DescribeQueues;
import io.quorummq.rest.action.management.DescribeSubscriptions;
import io.quorummq.rest.action.management.DescribeTenants;
import io.quorummq.rest.action.management.DescribeTopics;
import io.quorummq.rest.action.management.DiscardMessages;
import io.quorummq.rest.action.management.DiscardQuarantined;
import io.quorummq.rest.action.management.ExportMessages;
import io.quorummq.rest.action.management.ExportQuarantined;
import io.quorummq.rest.action.management.ImportMessages;
import io.quorummq.rest.action.management.ListQuarantined;
import io.quorummq.rest.action.management.MoveMessages;
import io.quorummq.rest.action.management.PauseQueue;
import io.quorummq.rest.action.management.PurgeQueue;
import io.quorummq.rest.action.management.PutMessage;
import io.quorummq.rest.action.management.ReadMessageBody;
import io.quorummq.rest.action.management.RemoveQueue;
import io.quorummq.rest.action.management.RemoveTopic;
import io.quorummq.rest.action.management.RescheduleMessage;
import io.quorummq.rest.action.management.ResumeQueue;
import io.quorummq.rest.action.management.RetryQuarantined;
import io.quorummq.rest.action.management.SetAckTimeout;
import io.quorummq.rest.action.management.TailQueue;
import io.quorummq.rest.action.management.TailTopic;
import io.quorummq.rest.action.message.BatchDeleteMessage;
import io.quorummq.rest.action.message.BatchExtendLease;
import io.quorummq.rest.action.message.BatchReceiveMessage;
import io.quorummq.rest.action.message.BatchReleaseMessage;
import io.quorummq.rest.action.message.BatchSendMessage;
import io.quorummq.rest.action.message.ConfirmTransaction;
import io.quorummq.rest.action.message.DeadLetterMessage;
import io.quorummq.rest.action.message.DeleteMessage;
import io.quorummq.rest.action.message.ExtendLease;
import io.quorummq.rest.action.message.QueryMessageTrace;
import io.quorummq.rest.action.message.ReceiveMessage;
import io.quorummq.rest.action.message.ReceiveTransactionQuery;
import io.quorummq.rest.action.message.ReleaseMessage;
import io.quorummq.rest.action.message.SendMessage;
import io.quorummq.rest.action.queue.ClearQueue;
import io.quorummq.rest.action.queue.CreateQueue;
import io.quorummq.rest.action.queue.DeleteQueue;
import io.quorummq.rest.action.queue.GetQueueAttributes;
import io.quorummq.rest.action.queue.ListDeadLetterSourceQueues;
import io.quorummq.rest.action.queue.ListQueue;
import io.quorummq.rest.action.queue.PreviewQueueAttributes;
import io.quorummq.rest.action.queue.QueryQueueRoute;
import io.quorummq.rest.action.queue.RewindQueue;
import io.quorummq.rest.action.queue.SetQueueAttributes;
import io.quorummq.rest.action.queue.UnbindDeadLetterQueue;
import io.quorummq.rest.action.shard.DiscardWaitingMessages;
import io.quorummq.rest.action.shard.FindQueue;
import io.quorummq.rest.action.shard.ListReferences;
import io.quorummq.rest.action.shard.Locate;
import io.quorummq.rest.action.shard.UnsubscribeQueue;
import io.quorummq.rest.action.subscription.ClearSubscriptionFilterTags;
import io.quorummq.rest.action.subscription.GetSubscriptionAttributes;
import io.quorummq.rest.action.subscription.ListSubscriptionByTopic;
import io.quorummq.rest.action.subscription.RetrySubscription;
import io.quorummq.rest.action.subscription.SetSubscriptionAttributes;
import io.quorummq.rest.action.subscription.Subscribe;
import io.quorummq.rest.action.subscription.Unsubscribe;
import io.quorummq.rest.action.tenant.CreateTenant;
import io.quorummq.rest.action.tenant.DeleteTenant;
import io.quorummq.rest.action.tenant.SetTenantAttributes;
import io.quorummq.rest.action.topic.BatchPublishMessage;
import io.quorummq.rest.action.topic.CreateTopic;
import io.quorummq.rest.action.topic.DeleteTopic;
import io.quorummq.rest.action.topic.GetTopicAttributes;
import io.quorummq.rest.action.topic.ListTopic;
import io.quorummq.rest.action.topic.PublishMessage;
import io.quorummq.rest.action.topic.QueryTopicRoute;
import io.quorummq.rest.action.topic.SetTopicAttributes;
import io.quorummq.rest.action.v3.V3Actions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The registry of all CMQ actions that this server supports. */
public final class ActionRegistry {
    private static final List<Action> BETWEEN_SHARDS = List.of(
            new FindQueue(), new Locate(), new ListReferences(), new UnsubscribeQueue(), new DiscardWaitingMessages());

    private static final List<Action> MANAGEMENT = List.of(
            new DescribeSubscriptions(),
            new DescribeHistory(),
            new DescribeAddressSettings(),
            new DescribeDefaults(),
            new DescribeOverview(),
            new DescribeQueues(),
            new DescribeTopics(),
            new DescribeConsumers(),
            new DescribeConnections(),
            new DescribeDeadLetters(),
            new BrowseMessages(),
            new ReadMessageBody(),
            new MoveMessages(),
            new DiscardMessages(),
            new ExportMessages(),
            new ImportMessages(),
            new CancelMessage(),
            new RescheduleMessage(),
            new DescribeMoves(),
            new CancelMove(),
            new ListQuarantined(),
            new ExportQuarantined(),
            new RetryQuarantined(),
            new DiscardQuarantined(),
            new PurgeQueue(),
            new PauseQueue(),
            new ResumeQueue(),
            new SetAckTimeout(),
            new CloseConsumer(),
            new CloseConnection(),
            new PutMessage(),
            new TailQueue(),
            new TailTopic(),
            new DeclareQueue(),
            new DeclareTopic(),
            new RemoveQueue(),
            new RemoveTopic(),
            new CreateTenant(),
            new SetTenantAttributes(),
            new DeleteTenant(),
            new DescribeTenants());

    private final Map<String, Action> byName;

    /**
     * Creates the registry.
     *
     * @param advertisedAddresses the endpoints that QueryQueueRoute and QueryTopicRoute return; if empty, they
     *     return the host that the caller used
     */
    public ActionRegistry(List<String> advertisedAddresses) {
        this(advertisedAddresses, List.of());
    }

    /** Creates a registry that also has the actions of another module. */
    public ActionRegistry(List<String> advertisedAddresses, List<Action> foreign) {
        var all = List.of(
                new CreateQueue(),
                new ListQueue(),
                new GetQueueAttributes(),
                new SetQueueAttributes(),
                new PreviewQueueAttributes(),
                new DeleteQueue(),
                new ClearQueue(),
                new RewindQueue(),
                new QueryQueueRoute(advertisedAddresses),
                new UnbindDeadLetterQueue(),
                new ListDeadLetterSourceQueues(),
                new SendMessage(),
                new BatchSendMessage(),
                new ReceiveMessage(),
                new BatchReceiveMessage(),
                new DeleteMessage(),
                new BatchDeleteMessage(),
                new ExtendLease(),
                new BatchExtendLease(),
                new ReleaseMessage(),
                new BatchReleaseMessage(),
                new DeadLetterMessage(),
                new ConfirmTransaction(),
                new ReceiveTransactionQuery(),
                new QueryMessageTrace(),
                new CreateTopic(),
                new ListTopic(),
                new GetTopicAttributes(),
                new SetTopicAttributes(),
                new DeleteTopic(),
                new QueryTopicRoute(advertisedAddresses),
                new PublishMessage(),
                new BatchPublishMessage(),
                new Subscribe(),
                new ListSubscriptionByTopic(),
                new GetSubscriptionAttributes(),
                new SetSubscriptionAttributes(),
                new ClearSubscriptionFilterTags(),
                new Unsubscribe(),
                new RetrySubscription());
        byName = Stream.of(all, MANAGEMENT, new V3Actions().all(), foreign)
                .<Action>flatMap(List::stream)
                .collect(Collectors.toMap(action -> lower(action.name()), Function.identity()));
        SelectionActions.ALIASES.forEach((name, alias) -> byName.put(lower(alias), named(name)));
    }

    /** Returns the action with this name, ignoring case. Fails with 4000/10430 if there is none. */
    public Action named(String name) {
        var action = byName.get(lower(name));
        if (action == null) {
            throw CmqError.UNKNOWN_ACTION.naming(name);
        }
        return action;
    }

    /** Works like {@link #named}, but also finds the actions that only the shards of a spread tenant may call. */
    public Action namedByShard(String name) {
        return BETWEEN_SHARDS.stream()
                .filter(action -> action.name().equals(name))
                .findAny()
                .orElseGet(() -> named(name));
    }

    /** Returns the names of all actions that clients may call. */
    public List<String> names() {
        return byName.values().stream().map(Action::name).distinct().sorted().toList();
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
