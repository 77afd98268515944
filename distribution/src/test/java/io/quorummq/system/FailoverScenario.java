/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.localcluster.LocalNode;

/** Clients of one protocol that leave state on the leader before it is killed, and check that state on its successor. */
interface FailoverScenario extends AutoCloseable {
    void prepare(LocalNode leader) throws Exception;

    void verify(LocalNode newLeader) throws Exception;

    @Override
    void close();
}
