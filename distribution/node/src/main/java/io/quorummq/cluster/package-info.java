/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The administrative requests that CLI commands send to a running cluster, their responses, and the client that finds a
 * responsive node.
 */
@NullMarked
package io.quorummq.cluster;

import org.jspecify.annotations.NullMarked;
