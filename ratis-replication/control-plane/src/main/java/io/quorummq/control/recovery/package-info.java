/* SPDX-License-Identifier: Apache-2.0 */
/** Ships the logs of all shards to archives and standbys, and continues shards that have lost their majority. */
@NullMarked
package io.quorummq.control.recovery;

import org.jspecify.annotations.NullMarked;
