/* SPDX-License-Identifier: Apache-2.0 */
/** The components of a running node, wired together without a dependency injection framework. */
@NullMarked
package io.quorummq.node;

import org.jspecify.annotations.NullMarked;
