/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

/** What becomes of a message on its way into the last destination of its scenario. */
enum Fate {
    STORED,

    /** Its producer gets an error. */
    REJECTED,

    /** It stays in the queue that it was to leave. */
    KEPT,

    /** It stays in an outbox, and is stored when the target takes messages again. */
    WAITING,

    /** It goes to the dead-letter queue of the target. */
    DEAD,
    DROPPED;

    /**
     * Returns the fate of a message that the target of the scenario does not take.
     *
     * @param isForwarded whether the message comes from another shard than that of the target
     */
    static Fate ofRefused(Scenario scenario, boolean isForwarded) {
        var row = isForwarded ? betweenShards(scenario) : withinShard(scenario);
        return switch (scenario.target().orElseThrow()) {
            case MISSING_TARGET -> row.ifMissing();
            case DISABLED_TARGET -> row.ifDisabled();
            case FILTERED_TARGET -> row.ifFiltered();
            case DROPPING_TARGET, FULL_TARGET -> row.ifFull();
            case WRONG_QUEUE_NAME -> DEAD;
            default -> STORED;
        };
    }

    private static Row withinShard(Scenario scenario) {
        if (scenario.links().isEmpty()) {
            return scenario.sender().isHttp()
                    ? new Row(REJECTED, REJECTED, REJECTED, DROPPED)
                    : new Row(REJECTED, DROPPED, DROPPED, DROPPED);
        }
        return switch (scenario.lastLink().orElseThrow()) {
            case DIVERT -> new Row(DEAD, DROPPED, DROPPED, DROPPED);
            case TOPIC -> new Row(DEAD, DEAD, DEAD, DROPPED);
            case EXPIRY -> new Row(DROPPED, DEAD, DEAD, DEAD);
            case MOVE -> new Row(KEPT, KEPT, STORED, KEPT);
            default -> new Row(KEPT, KEPT, KEPT, KEPT);
        };
    }

    private static Row betweenShards(Scenario scenario) {
        if (scenario.links().isEmpty()) {
            return new Row(DEAD, DROPPED, DROPPED, DROPPED);
        }
        return switch (scenario.lastLink().orElseThrow()) {
            case DIVERT, TOPIC -> withinShard(scenario);
            case MOVE -> new Row(KEPT, WAITING, STORED, WAITING);
            default -> new Row(DEAD, WAITING, DEAD, WAITING);
        };
    }

    private record Row(Fate ifMissing, Fate ifDisabled, Fate ifFiltered, Fate ifFull) {}
}
