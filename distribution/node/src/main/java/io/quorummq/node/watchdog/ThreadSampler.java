/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from the JVM what the engine's threads are doing. It cannot tell the engines of one process apart, so work in
 * one of them delays the verdict on another. Not thread-safe.
 */
final class ThreadSampler implements JvmThreads {
    /** A task is long if this many samples in a row find it on the same thread. */
    private static final int LONG_TASK_SAMPLES = 3;

    /** A thread that only polls uses less between two samples. */
    private static final long WORK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

    private final ThreadMXBean jvm = ManagementFactory.getThreadMXBean();
    private final Predicate<ThreadInfo> isWatched;
    private Map<Long, Sample> previous = Map.of();

    private record Sample(
            String task,
            int repeats,
            long cpuNanos,
            @Nullable String lock) {}

    ThreadSampler(Predicate<ThreadInfo> isWatched) {
        this.isWatched = isWatched;
    }

    @Override
    public Activity sample() {
        var threads = byId(jvm.dumpAllThreads(false, false));
        var samples = new HashMap<Long, Sample>();
        var activity = Activity.IDLE;
        for (var thread : threads.values()) {
            var stack = StackFrames.inEngine(thread).orElse(null);
            if (stack == null || !isWatched.test(thread)) {
                continue;
            }
            var id = thread.getThreadId();
            var before = previous.get(id);
            var repeats = before != null && before.task().equals(stack.task()) ? before.repeats() + 1 : 1;
            var now = new Sample(stack.task(), repeats, cpuNanos(id), thread.getLockName());
            samples.put(id, now);
            var own = activityOf(stack, before == null ? now : before, now, isRunnable(thread, threads));
            activity = own.compareTo(activity) > 0 ? own : activity;
        }
        previous = samples;
        return activity;
    }

    private static Activity activityOf(StackFrames stack, Sample before, Sample now, boolean isRunnable) {
        var usedNanos = now.cpuNanos() - before.cpuNanos();
        var isLong = now.repeats() >= LONG_TASK_SAMPLES;
        if (stack.callsOut() || (isLong && stack.usesStorage())) {
            return usedNanos > 0 ? Activity.ADVANCING : Activity.WORKING;
        }
        var isAtWork = isRunnable || usedNanos >= WORK_NANOS_MIN || !Objects.equals(now.lock(), before.lock());
        return isAtWork && isLong ? Activity.WORKING : Activity.IDLE;
    }

    /** Returns whether the thread or the owner of the lock that it waits for can run. That includes a call to the disk. */
    private static boolean isRunnable(ThreadInfo thread, Map<Long, ThreadInfo> threads) {
        return threads.getOrDefault(thread.getLockOwnerId(), thread).getThreadState() == Thread.State.RUNNABLE;
    }

    private long cpuNanos(long thread) {
        return jvm.isThreadCpuTimeSupported() ? jvm.getThreadCpuTime(thread) : 0;
    }

    @Override
    public List<String> deadlockedThreads() {
        var ids = jvm.findDeadlockedThreads();
        if (ids == null) {
            return List.of();
        }
        var threads = byId(jvm.getThreadInfo(ids, Integer.MAX_VALUE));
        return threads.values().stream()
                .filter(thread -> isWatched.test(thread) && StackFrames.isInProduct(thread))
                .filter(thread -> waitsForever(thread, threads))
                .map(ThreadInfo::getThreadName)
                .sorted()
                .toList();
    }

    private static boolean waitsForever(ThreadInfo first, Map<Long, ThreadInfo> threads) {
        var thread = first;
        for (var hops = 0; hops <= threads.size(); hops++) {
            if (thread == null || thread.getThreadState() == Thread.State.TIMED_WAITING) {
                return false;
            }
            thread = threads.get(thread.getLockOwnerId());
        }
        return true;
    }

    /** Lists only monitors, because finding the other locks that a thread holds would search the whole heap. */
    @Override
    public String dump() {
        var text = new StringBuilder();
        for (var thread : jvm.dumpAllThreads(jvm.isObjectMonitorUsageSupported(), false)) {
            text.append(
                    "\n\"%s\" #%d %s".formatted(thread.getThreadName(), thread.getThreadId(), thread.getThreadState()));
            if (thread.getLockName() != null) {
                text.append(" on ").append(thread.getLockName());
            }
            if (thread.getLockOwnerName() != null) {
                text.append(" owned by \"%s\" #%d".formatted(thread.getLockOwnerName(), thread.getLockOwnerId()));
            }
            var frames = thread.getStackTrace();
            for (var depth = 0; depth < frames.length; depth++) {
                text.append("\n\tat ").append(frames[depth]);
                for (var monitor : thread.getLockedMonitors()) {
                    if (monitor.getLockedStackDepth() == depth) {
                        text.append("\n\t- locked ").append(monitor);
                    }
                }
            }
            text.append('\n');
        }
        return text.toString();
    }

    private static Map<Long, ThreadInfo> byId(@Nullable ThreadInfo[] threads) {
        return Arrays.stream(threads)
                .filter(Objects::nonNull)
                .collect(Collectors.toMap(ThreadInfo::getThreadId, thread -> thread));
    }
}
