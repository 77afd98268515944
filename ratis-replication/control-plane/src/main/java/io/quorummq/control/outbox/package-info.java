/* SPDX-License-Identifier: Apache-2.0 */
/** Connects the shards of spread tenants to each other, and lets operators reach their outboxes and transaction branches. */
@NullMarked
package io.quorummq.control.outbox;

import org.jspecify.annotations.NullMarked;
