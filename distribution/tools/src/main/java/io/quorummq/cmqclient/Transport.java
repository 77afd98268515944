/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

/** Carries calls to one endpoint over HTTP, none of them twice. */
interface Transport extends AutoCloseable {
    /** Tells the call how it ended, now or later. */
    void post(Call call);

    @Override
    void close();
}
