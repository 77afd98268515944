/* SPDX-License-Identifier: Apache-2.0 */
/** A generator that combines features through real clients, and a model of the guarantees that predicts the results. */
@NullMarked
package io.quorummq.model;

import org.jspecify.annotations.NullMarked;
