/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.FuzzTarget;
import java.util.List;

/** A JSON body is rejected with problem details, or can be written again. */
final class JsonBodyFuzzTest extends FuzzTarget {
    @Override
    protected List<String> examples() {
        return List.of(
                "{\"messages\": [{\"body\": \"a\\ud83d\\ude00\", \"priority\": 4, \"properties\": {\"a\": 1.5e3, \"b\": null}}]}",
                "{\"a\": [true, -0, 99999999999999999999], \"a\": {}}");
    }

    @Override
    protected void check(byte[] input) {
        try {
            assertThat(JsonBody.format(JsonBody.parse(input), "")).startsWith("{");
        } catch (Problem rejected) {
            assertThat(rejected.body(1)).hasSizeLessThan(2_000);
        }
    }
}
