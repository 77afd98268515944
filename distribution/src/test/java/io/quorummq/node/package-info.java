/* SPDX-License-Identifier: Apache-2.0 */
/** Tests that run CLI commands together with the node components that they affect. */
@NullMarked
package io.quorummq.node;

import org.jspecify.annotations.NullMarked;
