/* SPDX-License-Identifier: Apache-2.0 */
/** The Helm chart's rollout controller, which scales the StatefulSet and replaces its pods without losing a majority. */
@NullMarked
package io.quorummq.kubernetes;

import org.jspecify.annotations.NullMarked;
