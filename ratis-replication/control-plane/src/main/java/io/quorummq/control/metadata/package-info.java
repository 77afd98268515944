/* SPDX-License-Identifier: Apache-2.0 */
/** Cluster metadata in replicated files: credentials, the feature level and console sessions. */
@NullMarked
package io.quorummq.control.metadata;

import org.jspecify.annotations.NullMarked;
