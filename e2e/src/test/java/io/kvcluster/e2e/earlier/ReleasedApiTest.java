package io.kvcluster.e2e.earlier;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.kvcluster.client.KvClient;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client and the protobuf definitions only add to those of the newest release. */
final class ReleasedApiTest {
    private static final String RELEASE = Release.PREVIOUS;

    private static Release released;
    private static File jar;

    @BeforeAll
    static void unpack(@TempDir Path folder) throws Exception {
        released = Release.of(RELEASE, folder);
        jar = folder.resolve(RELEASE + ".jar").toFile();
    }

    @Test
    void theClientIsBinaryAndSourceCompatible() throws Exception {
        Options options = Options.newDefault();
        options.addIncludeFromArgument(Optional.of(KvClient.class.getPackageName()), true);
        options.setOutputOnlyModifications(true);
        JarArchiveComparatorOptions comparison = JarArchiveComparatorOptions.of(options);
        File current = new File("../client/target/client.jar");
        List<JApiClass> classes = new JarArchiveComparator(comparison)
                .compare(new JApiCmpArchive(jar, RELEASE), new JApiCmpArchive(current, "current"));

        assertThat(classes).extracting(JApiClass::getFullyQualifiedName).contains(KvClient.class.getName());
        List<JApiClass> broken = new ArrayList<>(classes);
        broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
        assertThat(broken.size())
                .as(() -> new StdoutOutputGenerator(options, broken).generate())
                .isZero();
    }

    /** Names count too, because JSON and generated code use them. A field between nodes may become reserved. */
    @Test
    void everyProtobufFieldValueAndMethodIsUnchanged() throws Exception {
        Set<String> before = definitions(released.classes());
        assertThat(before).anyMatch(definition -> definition.startsWith("kvcluster.v1.KvService.Get "));
        Set<String> now = definitions(getClass().getClassLoader());
        before.removeIf(
                field -> now.contains("reserved " + field.replaceFirst("(?s)\\.\\w+ .*?number: (\\d+).*", " $1")));
        assertThat(now).containsAll(before);
    }

    /** Describes the files that declare the released messages. */
    private static Set<String> definitions(ClassLoader classes) throws Exception {
        Set<String> all = new TreeSet<>();
        try (JarFile archive = new JarFile(jar)) {
            for (String entry : archive.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.matches("io/kvcluster/proto/.*/\\w+OrBuilder.class"))
                    .toList()) {
                Class<?> message =
                        classes.loadClass(entry.replace("OrBuilder.class", "").replace('/', '.'));
                FileDescriptor file =
                        ((Descriptor) message.getMethod("getDescriptor").invoke(null)).getFile();
                file.getMessageTypes().forEach(type -> describe(type, all));
                file.getEnumTypes().forEach(type -> describe(type, all));
                file.getServices()
                        .forEach(service -> service.getMethods()
                                .forEach(method -> all.add(method.getFullName() + " " + method.toProto())));
            }
        }
        return all;
    }

    private static void describe(Descriptor message, Set<String> all) {
        message.getFields()
                .forEach(field -> all.add(field.getFullName() + " "
                        + field.toProto().toBuilder().clearOneofIndex().clearOptions()
                        + (field.getContainingOneof() == null
                                ? ""
                                : field.getContainingOneof().getName())));
        if (message.getFile().getName().matches(".*/(peer|link)\\.proto")) {
            message.toProto()
                    .getReservedRangeList()
                    .forEach(range -> IntStream.range(range.getStart(), range.getEnd())
                            .forEach(number -> all.add("reserved " + message.getFullName() + " " + number)));
        }
        message.getNestedTypes().forEach(type -> describe(type, all));
        message.getEnumTypes().forEach(type -> describe(type, all));
    }

    private static void describe(EnumDescriptor type, Set<String> all) {
        type.getValues().forEach(value -> all.add(value.getFullName() + " " + value.getNumber()));
    }
}
