package akkord.protocol.memory.core;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of a tree of records, collections, strings and byte arrays. A shared part is counted each time it occurs. */
public final class HeapSize {

    private static final int OBJECT_BYTES = 16;
    private static final int FIELD_BYTES = 6;
    private static final int STRING_BYTES = 44;
    private static final int MAP_ENTRY_BYTES = 40;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Arrays.stream(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                    .toList();
        }
    };

    private HeapSize() {}

    /** Returns bytes. An object of any other class counts as one without fields. */
    public static long of(@Nullable Object value) {
        if (value == null || value instanceof Enum) return 0;
        if (value instanceof String text) return STRING_BYTES + (isLatin1(text) ? 1L : 2L) * text.length();
        long bytes = OBJECT_BYTES;
        if (value instanceof byte[] array) bytes += array.length;
        else if (value instanceof Collection<?> elements) {
            for (Object element : elements) bytes += FIELD_BYTES + of(element);
        } else if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet())
                bytes += MAP_ENTRY_BYTES + of(entry.getKey()) + of(entry.getValue());
        } else if (value instanceof Record) {
            for (Field field : FIELDS.get(value.getClass())) bytes += FIELD_BYTES + ofField(field, value);
        }
        return bytes;
    }

    private static boolean isLatin1(String text) {
        for (int at = 0; at < text.length(); at++) if (text.charAt(at) > 0xff) return false;
        return true;
    }

    private static long ofField(Field field, Object owner) {
        try {
            return field.getType().isPrimitive() ? 0 : of(field.get(owner));
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
