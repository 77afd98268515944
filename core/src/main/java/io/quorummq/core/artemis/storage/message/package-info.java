/* SPDX-License-Identifier: Apache-2.0 */
/** The stored form of messages, and how it is presented to clients of other protocols. */
@NullMarked
package io.quorummq.core.artemis.storage.message;

import org.jspecify.annotations.NullMarked;
