/* SPDX-License-Identifier: Apache-2.0 */
/** Executes cluster commands: status, membership changes, leadership transfer, backup and verification. */
@NullMarked
package io.quorummq.node.administration;

import org.jspecify.annotations.NullMarked;
