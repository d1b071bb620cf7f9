/**
 * Binary encodings for both storage and the network. They use Kryo's buffers but not its
 * serializers. Decoders check every size against the remaining input before they allocate memory.
 *
 * <p>Start with {@link io.pekkoraft.layout.Frame}, the envelope of every record and message. Then
 * see {@link io.pekkoraft.layout.Fields}, and {@link io.pekkoraft.layout.EntryRun} for log entries.
 */
@InternalApi
@NullMarked
package io.pekkoraft.layout;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
