/* SPDX-License-Identifier: Apache-2.0 */
/** Places tenants on shards, and keeps shard 0's records, the owners' records and the layout in agreement. */
@NullMarked
package io.quorummq.control.placement.tenant;

import org.jspecify.annotations.NullMarked;
