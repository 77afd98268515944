/* SPDX-License-Identifier: Apache-2.0 */
/** The actions that the shards of a spread tenant send each other. Clients cannot call them. */
@NullMarked
package io.quorummq.rest.action.shard;

import org.jspecify.annotations.NullMarked;
