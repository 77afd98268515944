/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Maps the records of commands to JSON and back.
 *
 * <ul>
 *   <li>A member has the name of its component, without the prefix of a name such as {@code isReady}.
 *   <li>Unknown members are ignored, because a later version may have added them.
 *   <li>A missing member is an error, unless its component is a list, an {@link Optional} or {@link Nullable}.
 *   <li>An empty {@link Optional} is left out, and null is written.
 * </ul>
 */
public final class JsonCodec {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .propertyNamingStrategy(new MemberNames())
            .annotationIntrospector(new MissingMembers())
            .visibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
            .withConfigOverride(
                    Optional.class,
                    optional -> optional.setIncludeAsProperty(JsonInclude.Value.construct(
                            JsonInclude.Include.NON_ABSENT, JsonInclude.Include.USE_DEFAULTS)))
            .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .addModules(new Jdk8Module(), scalars())
            .build();

    private JsonCodec() {}

    public static byte[] bytes(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write " + value.getClass() + " as JSON", e);
        }
    }

    public static String text(Object value) {
        return new String(bytes(value), UTF_8);
    }

    /** Parses JSON, or throws {@link IllegalArgumentException} if it is not a value of the type. */
    public static <T> T parse(byte[] bytes, Class<T> type) {
        try {
            var value = MAPPER.readValue(bytes, type);
            if (value == null) {
                throw new IllegalArgumentException("invalid JSON: the value is null");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw e.getCause() instanceof IllegalArgumentException invalid
                    ? invalid
                    : new IllegalArgumentException("invalid JSON: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getMessage(), e);
        }
    }

    /** Works like {@link #parse(byte[], Class)}. */
    public static <T> T parse(String text, Class<T> type) {
        return parse(text.getBytes(UTF_8), type);
    }

    /** Loads the classes that parsing a type needs. */
    static void prepare(Class<?> type) {
        var _ = MAPPER.readerFor(type);
    }

    private static SimpleModule scalars() {
        var module = new SimpleModule();
        addScalar(module, NodeAddress.class, NodeAddress::toString, NodeAddress::of);
        addScalar(module, TenantName.class, TenantName::value, TenantName::new);
        addScalar(module, Instant.class, Instant::toEpochMilli, millis -> Instant.ofEpochMilli(Long.parseLong(millis)));
        return module;
    }

    private static <T> void addScalar(
            SimpleModule module, Class<T> type, Function<T, Object> writer, Function<String, T> reader) {
        module.addSerializer(type, new JsonSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator json, SerializerProvider provider) throws IOException {
                provider.defaultSerializeValue(writer.apply(value), json);
            }
        });
        module.addDeserializer(type, new JsonDeserializer<T>() {
            @Override
            public T deserialize(JsonParser json, DeserializationContext context) throws IOException {
                return reader.apply(json.getText());
            }
        });
    }

    private static final class MemberNames extends PropertyNamingStrategies.NamingBase {
        @Override
        public String translate(String component) {
            return RecordComponents.memberName(component);
        }
    }

    /** Decides by a component's type what happens if its member is missing, unless {@link JsonSetter} does. */
    private static final class MissingMembers extends JacksonAnnotationIntrospector {
        @Override
        public JsonSetter.Value findSetterInfo(Annotated member) {
            if (member.hasAnnotation(JsonSetter.class)
                    || !(member instanceof AnnotatedParameter parameter)
                    || !(parameter.getMember() instanceof Constructor<?>)
                    || !parameter.getDeclaringClass().isRecord()) {
                return super.findSetterInfo(member);
            }
            var component = parameter.getDeclaringClass().getRecordComponents()[parameter.getIndex()];
            if (RecordComponents.isNullable(component)) {
                return JsonSetter.Value.forValueNulls(Nulls.SET);
            }
            var canBeEmpty = component.getType() == List.class || component.getType() == Optional.class;
            return JsonSetter.Value.forValueNulls(canBeEmpty ? Nulls.AS_EMPTY : Nulls.FAIL);
        }
    }
}
