/* SPDX-License-Identifier: Apache-2.0 */
/** Tests in which a complete node pushes subscription messages to test HTTP servers. */
@NullMarked
package io.quorummq.push;

import org.jspecify.annotations.NullMarked;
