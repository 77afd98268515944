/* SPDX-License-Identifier: Apache-2.0 */
/** Connects the outboxes of spread tenants to the other shards, and lets operators and backups reach them. */
@NullMarked
package io.quorummq.node.forwarding;

import org.jspecify.annotations.NullMarked;
