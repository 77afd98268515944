/* SPDX-License-Identifier: Apache-2.0 */
/** The fault-injection test of a standby site: {@code quorummq-test torture --standby}. */
@NullMarked
package io.quorummq.torture.standby;

import org.jspecify.annotations.NullMarked;
