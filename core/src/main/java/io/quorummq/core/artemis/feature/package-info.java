/* SPDX-License-Identifier: Apache-2.0 */
/** The features that QuorumMQ adds to Artemis, one package for each. */
@NullMarked
package io.quorummq.core.artemis.feature;

import org.jspecify.annotations.NullMarked;
