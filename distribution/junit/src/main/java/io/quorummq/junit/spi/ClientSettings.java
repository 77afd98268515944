/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.spi;

/** The credential of a broker or cluster, and its URL for each JMS client. */
public record ClientSettings(
        String secretId, String secretKey, String jmsUrl, String coreUrl, String qpidUrl, String openWireUrl) {
    /** Omits the key, so that it cannot reach a log by accident. */
    @Override
    public String toString() {
        return "ClientSettings[" + secretId + ", " + jmsUrl + "]";
    }
}
