/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The lifecycle that all services of a node share, and the runner of their periodic tasks.
 *
 * <p>To add a command between nodes or a periodic task:
 *
 * <ol>
 *   <li>Implement {@code NodeService} in the package for its subject, and list it in {@code NodeAssembly.controlPlane}.
 *   <li>Declare a command as a {@code CommandType}. Its handler must not block: respond with a future, and use the
 *       scheduler of the node to wait or retry. {@code Shards.execute} sends a {@code Call} to a shard or its leader.
 *   <li>Send a new command only if {@code FeatureLevel.allows} its level, because a node of an earlier version rejects
 *       it.
 *   <li>A periodic task needs a unique name, and may block. {@code Shard.serving()} is present while the node is the
 *       leader of the shard and its engine runs.
 * </ol>
 */
@NullMarked
package io.quorummq.control.service;

import org.jspecify.annotations.NullMarked;
