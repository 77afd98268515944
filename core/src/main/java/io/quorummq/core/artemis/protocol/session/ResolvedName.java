/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.feature.remote.RemoteNames;
import org.apache.activemq.artemis.api.core.SimpleString;

/** Where a session finds the address or queue that its client has named. It need not exist there. */
public sealed interface ResolvedName {
    /** Returns the name without the protocol's prefix. That of a queue has the tenant's prefix. */
    SimpleString name();

    /**
     * A name that Artemis handles on this shard. For a session that cannot reach other shards, this includes their names, whose
     * use {@link SessionShardRules} restricts.
     */
    record Local(SimpleString name) implements ResolvedName {}

    /** A name that another shard has, may have, or has a part of. */
    record Remote(SimpleString name, RemoteNames owners) implements ResolvedName {}

    /** A name that the session must treat as missing, such as one of another tenant. */
    record Hidden(SimpleString name) implements ResolvedName {}
}
