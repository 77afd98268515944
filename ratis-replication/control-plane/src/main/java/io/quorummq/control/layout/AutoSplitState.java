/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import java.time.Duration;

/**
 * The part of the automatic splits that must survive a change of leader.
 *
 * @param seenSplit the number of the last split after which a pause has begun
 * @param pauseEndMillis the cluster time before which no automatic split starts
 * @param failures how many splits in a row were rejected or cancelled
 */
public record AutoSplitState(boolean isOn, long seenSplit, long pauseEndMillis, int failures) {
    /** The state of a cluster that was created before shards could be split automatically. */
    public static final AutoSplitState OFF = new AutoSplitState(false, 0, 0, 0);

    private static final int DOUBLINGS_MAX = 6;

    /** Parses the form that {@link #text} returns, or throws {@link IllegalArgumentException}. */
    public static AutoSplitState parse(String text) {
        if (!text.matches("(on|off)( [0-9]+){3}")) {
            throw new IllegalArgumentException("invalid state of automatic splits");
        }
        var words = text.split(" ", -1);
        return new AutoSplitState(
                words[0].equals("on"), Long.parseLong(words[1]), Long.parseLong(words[2]), Integer.parseInt(words[3]));
    }

    /** Returns the stored form, which is one line with the components in order. */
    public String text() {
        return (isOn ? "on " : "off ") + seenSplit + " " + pauseEndMillis + " " + failures;
    }

    /** Returns the state after an operator's command, which also ends a pause. */
    public AutoSplitState turned(boolean on) {
        return new AutoSplitState(on, seenSplit, 0, 0);
    }

    /** Returns the state after a split has finished. */
    public AutoSplitState afterSuccess(long split, long clusterMillis, Duration pause) {
        return new AutoSplitState(isOn, split, clusterMillis + pause.toMillis(), 0);
    }

    /** Returns the state after a split was rejected or cancelled. Each failure in a row doubles the pause. */
    public AutoSplitState afterFailure(long split, long clusterMillis, Duration pause) {
        var count = Math.min(failures + 1, DOUBLINGS_MAX);
        return new AutoSplitState(isOn, split, clusterMillis + (pause.toMillis() << count), count);
    }
}
