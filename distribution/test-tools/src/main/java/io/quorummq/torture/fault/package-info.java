/* SPDX-License-Identifier: Apache-2.0 */
/** The faults, each in one class that injects and repairs it. */
@NullMarked
package io.quorummq.torture.fault;

import org.jspecify.annotations.NullMarked;
