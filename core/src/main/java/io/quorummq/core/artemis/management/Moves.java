/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.tenant.Owners;
import io.quorummq.core.management.Move;
import java.util.ArrayDeque;
import java.util.List;

/** The moves of this leadership that run, and the last that ended. */
final class Moves {
    /** Each may hold a page in memory. */
    private static final int RUNNING_MAX = 8;

    /** For each tenant but the default one, so that none keeps the others from theirs. */
    private static final int RUNNING_OF_TENANT_MAX = 2;

    private static final int ENDED_MAX = 50;

    private final ArrayDeque<RunningMove> newestFirst = new ArrayDeque<>();

    synchronized void start(RunningMove move, Owners owners) {
        var tenant = owners.of(move.address().toString());
        var most = tenant.isDefault() ? RUNNING_MAX : RUNNING_OF_TENANT_MAX;
        var ended = newestFirst.stream()
                .filter(other -> other.progress().state() != Move.State.RUNNING)
                .toList();
        var running = newestFirst.stream()
                .filter(other -> !ended.contains(other)
                        && owners.of(other.address().toString()).equals(tenant))
                .count();
        if (running >= most) {
            throw CmqError.PARAMETERS_ERROR.because("running moves", most, "fewer; wait for one, or cancel it");
        }
        ended.stream().skip(ENDED_MAX).forEach(newestFirst::remove);
        newestFirst.addFirst(move);
        move.goOn();
    }

    synchronized List<RunningMove> all() {
        return List.copyOf(newestFirst);
    }
}
