/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import picocli.CommandLine;

/** Rejects a blank value for a filter option. Otherwise, an unset variable in a script would select all messages. */
public final class NonBlankConverter implements CommandLine.ITypeConverter<String> {
    @Override
    public String convert(String text) {
        if (text.isBlank()) {
            throw new CommandLine.TypeConversionException("the value must not be empty");
        }
        return text;
    }
}
