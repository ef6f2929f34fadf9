package akkord.protocol.door.kafka.connection;

import akkord.protocol.domain.HashCollisions;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * Reads a message of at most so many elements. Without it a request of 100 MB becomes gigabytes of objects: an
 * element may be two bytes on the wire, and a count alone makes the generated readers reserve a list of that length.
 * The names and ids of a large message are also checked for {@link HashCollisions}.
 */
final class BoundedReader extends ByteBufferAccessor {

    private final int elementsMax;
    private int elements;
    private int lastInt;
    private boolean compact;
    private @Nullable HashCollisions collisions;

    BoundedReader(ByteBuffer bytes, int elementsMax) {
        super(bytes);
        this.elementsMax = elementsMax;
    }

    /** Elements of arrays, and tagged fields, so far. */
    int elements() {
        return elements;
    }

    @Override
    public int readInt() {
        compact = false;
        lastInt = super.readInt();
        return lastInt;
    }

    @Override
    public int readUnsignedVarint() {
        compact = true;
        lastInt = super.readUnsignedVarint();
        return lastInt;
    }

    @Override
    public String readString(int length) {
        return checked(super.readString(length));
    }

    @Override
    public Uuid readUuid() {
        return checked(super.readUuid());
    }

    private <T> T checked(T name) {
        if (collisions != null) collisions.count(name);
        return name;
    }

    /** The generated readers call this right after reading an array's length, which compact arrays encode plus one. */
    @Override
    public int remaining() {
        int left = super.remaining();
        int count = compact ? lastInt - 1 : lastInt;
        if (count > 0 && count <= left) count(count);
        return left;
    }

    @Override
    public List<RawTaggedField> readUnknownTaggedField(List<RawTaggedField> unknowns, int tag, int size) {
        count(1);
        return super.readUnknownTaggedField(unknowns, tag, size);
    }

    private void count(int more) {
        if (more > elementsMax - elements)
            throw new InvalidRequestException("it lists more than " + elementsMax + " things");
        elements += more;
        if (elements > HashCollisions.UNCHECKED_ELEMENTS_MAX && collisions == null) collisions = new HashCollisions();
    }
}
