/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;

/** What a node and its engines make of the contents of a revision. The methods may block. */
public interface NodeSettings {
    /** Returns the live settings that the node's {@code broker.xml} had at startup. */
    String initialXml();

    /** Validates a whole document. */
    ConfigReport check(ConfigDiffRequest request);

    /** Reports what the live settings would do to a running engine. */
    ConfigReport preview(String xml, LeaderContext leader) throws Exception;

    /** Changes a running engine to a revision that its shard has stored. */
    void reload(ConfigRevision revision, LeaderContext leader) throws Exception;

    /** Reports an engine's revision, with the declarations that it has skipped as faults. Does not block. */
    ConfigReport deployed(LeaderContext leader);

    /** Acts on the latest revision outside the engines, which includes saving the node's copy of it. */
    void refresh();
}
