/* SPDX-License-Identifier: Apache-2.0 */
/** The plugins that ship with QuorumMQ. They use only the public plugin API. */
@NullMarked
package io.quorummq.plugins;

import org.jspecify.annotations.NullMarked;
