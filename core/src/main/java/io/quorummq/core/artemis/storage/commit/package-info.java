/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Ensures that no response gets ahead of the Raft log. State that the engine knows from memory, such as a duplicate id
 * or a completed transaction, is reported only once it is durable.
 * {@code docs/decisions/0018-no-response-before-durability.md} lists all such responses.
 */
@NullMarked
package io.quorummq.core.artemis.storage.commit;

import org.jspecify.annotations.NullMarked;
