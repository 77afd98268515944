/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

/**
 * A topic filter with its options.
 *
 * @param id the subscription identifier, or 0
 */
record Subscription(String filter, int qos, boolean isNoLocal, boolean keepsRetain, int retainHandling, int id) {
    boolean isShared() {
        return filter.startsWith("$share/");
    }

    /** Applies section 4.7 of the specification. */
    boolean matches(String topic) {
        var pattern = (isShared() ? filter.split("/", 3)[2] : filter).split("/", -1);
        var levels = topic.split("/", -1);
        if (topic.startsWith("$") && !pattern[0].startsWith("$")) {
            return false;
        }
        for (var i = 0; i < pattern.length; i++) {
            if (pattern[i].equals("#")) {
                return true;
            }
            if (i == levels.length || !(pattern[i].equals("+") || pattern[i].equals(levels[i]))) {
                return false;
            }
        }
        return pattern.length == levels.length;
    }

    @Override
    public String toString() {
        return filter + " qos=" + qos
                + (isNoLocal ? " no-local" : "")
                + (keepsRetain ? " retain-as-published" : "")
                + (retainHandling == 0 ? "" : " retain-handling=" + retainHandling)
                + (id == 0 ? "" : " id=" + id);
    }
}
