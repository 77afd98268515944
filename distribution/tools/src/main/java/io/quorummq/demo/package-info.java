/* SPDX-License-Identifier: Apache-2.0 */
/** A demo that shows the product's features in one run and verifies each step. */
@NullMarked
package io.quorummq.demo;

import org.jspecify.annotations.NullMarked;
