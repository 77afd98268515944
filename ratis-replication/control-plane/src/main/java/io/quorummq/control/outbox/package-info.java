/* SPDX-License-Identifier: Apache-2.0 */
/** Connects the outboxes of spread tenants to the other shards, and lets operators and backups reach them. */
@NullMarked
package io.quorummq.control.outbox;

import org.jspecify.annotations.NullMarked;
