/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.Permission;
import java.util.Set;

/**
 * Tells what the caller may do, by the rules that authorize its operations, but without logging a denial. Names are those of
 * the caller's tenant.
 */
public interface CallerRights {
    /** Returns the permissions on a queue of any kind, and none if it does not exist. */
    Set<Permission> onQueue(String queue);

    Set<Permission> onTopic(String topic);

    /** Returns false if the caller may not send to this source of dead letters. That is unknown for a queue of another shard. */
    boolean mayRedriveTo(String source);

    boolean mayCancel(String moveId);

    /** Returns whether the caller may close the clients of other users. */
    boolean managesClients();

    boolean mayCloseConnectionsOf(String user);

    boolean mayCloseConsumersOf(String user);

    /** Returns whether the caller sees the clients of all users and the tenant's usage, as a manager or a viewer. */
    boolean seesWholeTenant();
}
