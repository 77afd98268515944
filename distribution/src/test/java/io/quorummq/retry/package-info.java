/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Tests of retries with the real clients of every protocol.
 */
@NullMarked
package io.quorummq.retry;

import org.jspecify.annotations.NullMarked;
