/* SPDX-License-Identifier: Apache-2.0 */
/** Loads the plugins that are written against QuorumMQ's own API, calls them, and limits the harm that they can do. */
@NullMarked
package io.quorummq.core.plugin;

import org.jspecify.annotations.NullMarked;
