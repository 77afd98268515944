/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Validates encoded data from clients before Artemis and its libraries decode it. They decode recursively and trust the
 * sizes that the data declares.
 */
@NullMarked
package io.quorummq.core.artemis.message.decode;

import org.jspecify.annotations.NullMarked;
