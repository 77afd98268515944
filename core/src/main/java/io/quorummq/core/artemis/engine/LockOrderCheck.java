/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.AddressLookups;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.EnginePart;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the lock order of {@code docs/internals/architecture.md} if assertions are enabled for this class. Every lookup,
 * creation and routing calls the post office's address manager, so that is the only place that it observes. A violation is
 * logged and recorded instead of thrown, because Artemis would swallow the error.
 */
final class LockOrderCheck implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(LockOrderCheck.class);

    /** The JVM can only be asked about one monitor at a time, so further queues are not observed. */
    private static final int QUEUES_MAX = 128;

    private static final int VIOLATIONS_MAX = 20;

    /** The methods of the address manager that the post office calls under its monitor. */
    private static final Set<String> LOCKING = Set.of(
            "getBinding",
            "addBinding",
            "removeBinding",
            "addAddressInfo",
            "reloadAddressInfo",
            "updateAddressInfo",
            "removeAddressInfo");

    /** The methods of Artemis that may route under the locks of a queue, provided that they do not lock the post office. */
    private static final Set<String> EXCEPTIONS = Set.of("rerouteMessages", "routeMirrorCommand");

    private static final Set<String> NOTIFYING = Set.of("sendNotification");

    private final Map<SimpleString, QueueImpl> queues = new ConcurrentHashMap<>();
    private final Map<List<StackTraceElement>, AssertionError> violations = new ConcurrentHashMap<>();

    /** Must be called before the first binding is added. */
    void install(PostOffice postOffice) {
        if (LockOrderCheck.class.desiredAssertionStatus()) {
            AddressLookups.intercept(postOffice, (method, subject) -> {
                check(postOffice, method, subject);
                observe(method, subject);
                return null;
            });
        }
    }

    /** Fails if the order has been violated. */
    void verify() {
        if (!violations.isEmpty()) {
            var failure = new AssertionError("The engine has violated its lock order");
            violations.values().forEach(failure::addSuppressed);
            violations.clear();
            throw failure;
        }
    }

    private void check(PostOffice postOffice, String method, @Nullable Object subject) {
        for (var queue : queues.values()) {
            var lock = heldLockOf(queue);
            if (lock != null && !isCalledWithoutLocking(postOffice, EXCEPTIONS)) {
                record(method + "(" + subject + ") under the " + lock + " of queue " + queue.getName());
            }
        }
        if (LOCKING.contains(method)
                && Thread.holdsLock(postOffice.getNotificationLock())
                && !isCalledWithoutLocking(postOffice, NOTIFYING)) {
            record(method + "(" + subject + ") under the notification lock");
        }
    }

    private static @Nullable String heldLockOf(QueueImpl queue) {
        if (Thread.holdsLock(queue)) {
            return "monitor";
        }
        var depageLock = (ReentrantLock) ArtemisFields.QUEUE_DEPAGE_LOCK.get(queue);
        return depageLock.isHeldByCurrentThread() ? "depage lock" : null;
    }

    /** Returns whether this thread is in one of the methods, and holds the post office's monitor from before or not at all. */
    private static boolean isCalledWithoutLocking(PostOffice postOffice, Set<String> methods) {
        if (!Thread.holdsLock(postOffice)) {
            return StackWalker.getInstance()
                    .walk(frames -> frames.anyMatch(frame -> methods.contains(frame.getMethodName())));
        }
        var thread = ManagementFactory.getThreadMXBean()
                .getThreadInfo(new long[] {Thread.currentThread().threadId()}, true, false)[0];
        var lockedAt = Arrays.stream(thread.getLockedMonitors())
                .filter(monitor -> monitor.getIdentityHashCode() == System.identityHashCode(postOffice))
                .mapToInt(monitor -> monitor.getLockedStackDepth())
                .max()
                .orElse(0);
        var callers = Arrays.stream(thread.getStackTrace())
                .map(frame -> methods.contains(frame.getMethodName()))
                .toList();
        return callers.contains(true) && callers.lastIndexOf(true) < lockedAt;
    }

    private void record(String description) {
        var violation = new AssertionError(description);
        if (violations.size() < VIOLATIONS_MAX
                && violations.putIfAbsent(List.of(violation.getStackTrace()), violation) == null) {
            LOG.error("Lock order violated: {}", description, violation);
        }
    }

    private void observe(String method, @Nullable Object subject) {
        if (method.equals("removeBinding") && subject instanceof SimpleString name) {
            queues.remove(name);
        } else if (method.equals("addBinding")
                && subject instanceof Binding binding
                && binding.getBindable() instanceof QueueImpl queue
                && queues.size() < QUEUES_MAX) {
            queues.putIfAbsent(binding.getUniqueName(), queue);
        }
    }
}
