/**
 * The wire format of the messages between members. Decoding never loads a class that the input
 * names, and never allocates memory out of proportion to the input's size. Invalid input causes
 * only a {@code MalformedBytesException}.
 *
 * <p>Start with {@link io.pekkoraft.codec.EnvelopeSerializer} and {@code WireTypes}, which lists
 * all types that can be sent. To add a message, write a serializer next to the related ones, for
 * example in {@code ElectionSerializers}, and register it with a new id in {@code WireTypes}. Then
 * add an example of the message to the tests, so that they detect any change in its bytes.
 */
@InternalApi
@NullMarked
package io.pekkoraft.codec;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
