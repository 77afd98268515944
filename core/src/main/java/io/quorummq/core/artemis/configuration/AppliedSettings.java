/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

/**
 * The live settings of one configuration revision, which replace the same sections of a node's {@code broker.xml}.
 *
 * @param xml the text of {@link BrokerDocument#liveSettings()}, whose placeholders each node resolves
 */
public record AppliedSettings(long revision, String xml) {
    /** Omits the text, which may contain passwords. */
    @Override
    public String toString() {
        return "configuration revision " + revision;
    }
}
