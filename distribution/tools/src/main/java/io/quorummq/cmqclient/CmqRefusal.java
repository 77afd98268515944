/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

/**
 * The class of every {@link CmqErrorResponseException}. It was released with the JUnit extensions, so tests of
 * applications catch it by this name.
 */
public final class CmqRefusal extends CmqErrorResponseException {
    CmqRefusal(String action, CmqReply reply) {
        super(action, reply);
    }
}
