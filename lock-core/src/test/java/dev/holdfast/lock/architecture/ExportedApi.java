package dev.holdfast.lock.architecture;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Every type and member that the users of a compiled module can name, as text: what is public or protected in the packages
 * that the module exports to all. A member a line, in an order that no compiler decides.
 */
final class ExportedApi {

    private static final int MODIFIERS =
            Modifier.PUBLIC | Modifier.PROTECTED | Modifier.STATIC | Modifier.ABSTRACT | Modifier.FINAL;

    private ExportedApi() {}

    /** @param classes the folder of the compiled module, which is on the class path too */
    static String of(Path classes) throws IOException {
        return packages(classes).stream()
                .flatMap(name -> types(classes, name))
                .filter(ExportedApi::isVisible)
                .map(ExportedApi::describe)
                .collect(joining("\n"));
    }

    private static List<String> packages(Path classes) throws IOException {
        if (!Files.exists(classes.resolve("module-info.class"))) return packagesOfAutomaticModule(classes);
        try (InputStream module = Files.newInputStream(classes.resolve("module-info.class"))) {
            return ModuleDescriptor.read(module).exports().stream()
                    .filter(each -> !each.isQualified())
                    .map(ModuleDescriptor.Exports::source)
                    .sorted()
                    .toList();
        }
    }

    /** All packages but those named {@code internal}. */
    private static List<String> packagesOfAutomaticModule(Path classes) throws IOException {
        String separator = classes.getFileSystem().getSeparator();
        try (Stream<Path> files = Files.walk(classes)) {
            return files.filter(file -> file.toString().endsWith(".class"))
                    .map(file -> classes.relativize(file.getParent()))
                    .filter(folder -> !folder.endsWith("internal"))
                    .map(folder -> folder.toString().replace(separator, "."))
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    private static Stream<Class<?>> types(Path classes, String name) {
        String[] files =
                classes.resolve(name.replace('.', '/')).toFile().list((folder, file) -> file.endsWith(".class"));
        return Arrays.stream(Objects.requireNonNull(files, name))
                .map(file -> file.substring(0, file.length() - ".class".length()))
                .filter(type -> !type.equals("package-info"))
                // An anonymous class is no API, and may implement an interface that an older client library lacks.
                .filter(type -> !type.matches(".*\\$\\d.*"))
                .sorted()
                .map(type -> load(name + '.' + type));
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, ExportedApi.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean isVisible(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return isShown(type.getModifiers()) && (outer == null || type.isMemberClass() && isVisible(outer));
    }

    private static boolean isShown(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static String describe(Class<?> type) {
        return Stream.of(
                                Stream.of(header(type)),
                                Arrays.stream(type.getDeclaredFields())
                                        .filter(each -> isShown(each.getModifiers()) && !each.isSynthetic())
                                        .map(ExportedApi::field)
                                        .sorted(),
                                Arrays.stream(type.getDeclaredConstructors())
                                        .filter(each -> isShown(each.getModifiers()) && !each.isSynthetic())
                                        .map(ExportedApi::constructor)
                                        .sorted(),
                                methods(type)
                                        .map(ExportedApi::method)
                                        .distinct()
                                        .sorted())
                        .flatMap(lines -> lines)
                        .collect(joining("\n    "))
                + '\n';
    }

    /** With those that come from a superclass which itself cannot be named. */
    private static Stream<Method> methods(Class<?> type) {
        Stream<Method> own = Arrays.stream(type.getDeclaredMethods())
                .filter(each -> isShown(each.getModifiers()) && !each.isSynthetic());
        Class<?> above = type.getSuperclass();
        return above == null || isVisible(above) ? own : Stream.concat(own, methods(above));
    }

    private static String header(Class<?> type) {
        String kind = type.isAnnotation()
                ? "@interface"
                : type.isInterface() ? "interface" : type.isEnum() ? "enum" : type.isRecord() ? "record" : "class";
        int shown = type.isInterface() || type.isEnum() ? MODIFIERS & ~Modifier.ABSTRACT & ~Modifier.FINAL : MODIFIERS;
        Type above = type.getGenericSuperclass();
        Type[] interfaces = type.getGenericInterfaces();
        return modifiers(type.getModifiers() & shown)
                + (type.isSealed() ? "sealed " : "")
                + kind
                + ' '
                + type.getName()
                + variables(type)
                + (above == null || above == Object.class ? "" : " extends " + name(above))
                + (interfaces.length == 0 ? "" : " implements " + names(interfaces));
    }

    /** With its value where that is compiled into the programs that use it. */
    private static String field(Field field) {
        return modifiers(field.getModifiers()) + name(field.getGenericType()) + ' ' + field.getName() + value(field);
    }

    private static String value(Field field) {
        int constant = Modifier.STATIC | Modifier.FINAL;
        boolean simple = field.getType().isPrimitive() || field.getType() == String.class;
        if ((field.getModifiers() & constant) != constant || !simple) return "";
        try {
            return " = " + field.get(null);
        } catch (IllegalAccessException e) {
            return "";
        }
    }

    private static String constructor(Constructor<?> constructor) {
        return modifiers(constructor.getModifiers()) + variables(constructor) + "<init>" + parameters(constructor);
    }

    private static String method(Method method) {
        return modifiers(method.getModifiers())
                + (method.isDefault() ? "default " : "")
                + variables(method)
                + name(method.getGenericReturnType())
                + ' '
                + method.getName()
                + parameters(method);
    }

    private static String parameters(Executable executable) {
        Type[] thrown = executable.getGenericExceptionTypes();
        return '('
                + names(executable.getGenericParameterTypes())
                + (executable.isVarArgs() ? "..." : "")
                + ')'
                + (thrown.length == 0 ? "" : " throws " + names(thrown));
    }

    private static String variables(GenericDeclaration declaration) {
        if (declaration.getTypeParameters().length == 0) return "";
        return Arrays.stream(declaration.getTypeParameters())
                        .map(each -> each.getBounds()[0] == Object.class
                                ? each.getName()
                                : each.getName() + " extends " + names(each.getBounds()))
                        .collect(joining(", ", "<", ">"))
                + (declaration instanceof Class ? "" : " ");
    }

    private static String modifiers(int modifiers) {
        String text = Modifier.toString(modifiers & MODIFIERS);
        return text.isEmpty() ? "" : text + ' ';
    }

    private static String names(Type[] types) {
        return Arrays.stream(types).map(ExportedApi::name).collect(joining(", "));
    }

    private static String name(Type type) {
        return type.getTypeName().replaceAll("\\bjava\\.lang\\.(?=[A-Z])", "");
    }
}
