/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.GroupHistory;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** A worker of the fault-injection test that sends numbered messages to random groups. */
final class GroupProducer implements LoadWorkerGroup.WorkerTask {
    private static final List<String> GROUPS = List.of("a", "b", "c", "d");

    private final CmqCaller caller;
    private final SendPacer pace;
    private final LoadWorkerGroup workers;
    private final GroupHistory history;
    private final LoadRecorders recorders;
    private final RandomGenerator random;

    GroupProducer(
            CmqCaller caller,
            SendPacer pace,
            LoadWorkerGroup workers,
            GroupHistory history,
            LoadRecorders recorders,
            RandomGenerator random) {
        this.caller = caller;
        this.pace = pace;
        this.workers = workers;
        this.history = history;
        this.recorders = recorders;
        this.random = random;
    }

    @Override
    public void run() throws InterruptedException {
        while (workers.pause(pace.reserve(1))) {
            var group = GROUPS.get(random.nextInt(GROUPS.size()));
            var message = history.sending(group);
            var parameters =
                    Map.of("queueName", LoadQueues.GROUPED, "msgBody", Integer.toString(message), "groupId", group);
            try {
                caller.call(cmq -> cmq.call("SendMessage", parameters));
                history.acknowledged(message);
            } catch (Exception e) {
                recorders.failed(LoadQueues.GROUPED + " send", e);
            }
        }
    }
}
