/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

/** Sends calls to one endpoint over HTTP, each at most once. */
interface CmqClientTransport extends AutoCloseable {
    /** Sends the call and reports the outcome to it, synchronously or asynchronously. */
    void post(CmqClientCall call);

    @Override
    void close();
}
