/* SPDX-License-Identifier: Apache-2.0 */
/** Validates, replicates and deploys the configuration revisions of {@code quorummq config apply}. */
@NullMarked
package io.quorummq.control.configuration;

import org.jspecify.annotations.NullMarked;
