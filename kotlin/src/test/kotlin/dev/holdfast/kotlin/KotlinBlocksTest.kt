package dev.holdfast.kotlin

import java.io.ByteArrayOutputStream
import java.io.File
import java.io.PrintStream
import org.assertj.core.api.Assertions.assertThat
import org.jetbrains.kotlin.cli.common.ExitCode
import org.jetbrains.kotlin.cli.jvm.K2JVMCompiler
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir

/** Every block of Kotlin in the manual compiles as a complete file, which does not see the other blocks. */
@Tag("long")
class KotlinBlocksTest {

    @TempDir lateinit var folder: File

    @Test
    fun `every block compiles`() {
        val top = File("..")
        val files = top.listFiles().orEmpty().toList() + top.resolve("docs").walk() + top.resolve("examples/README.md")
        val pages = files.filter { it.extension == "md" }.associate { it.toRelativeString(top) to it.readText() }

        assertThat(errors(pages)).isEmpty()
    }

    @Test
    fun `a block that is wrong would be found with its page and line`() {
        val page =
            """
            ```kotlin
            import dev.holdfast.Holdfast
            import dev.holdfast.kotlin.withLock

            suspend fun right(holdfast: Holdfast) = holdfast.lock("a").withLock { it.fencingToken() }
            fun notSuspending(holdfast: Holdfast) = holdfast.lock("a").withLock { it.fencingToken() }
            ```
            1. In a list:
               ```kotlin
               val fromAnotherBlock = ::right
               ```
            """
                .trimIndent()

        assertThat(errors(mapOf("folder/page.md" to page)).map { it.substringBefore(": ") })
            .containsOnly("folder/page.md:6", "folder/page.md:10")
    }

    private fun errors(pages: Map<String, String>): List<String> {
        val blocks = pages.flatMap { (page, text) -> sources(text).map { page to it } }
        assertThat(blocks).isNotEmpty()
        val files = blocks.mapIndexed { index, (_, source) ->
            folder.resolve("Block$index.kt").apply { writeText("package block$index; $source") }.path
        }
        val output = ByteArrayOutputStream()
        val exit = K2JVMCompiler().exec(PrintStream(output, true), *(options() + files).toTypedArray())
        val errors =
            ERROR.findAll(output.toString())
                .map { it.destructured }
                .map { (index, line, message) -> "${blocks[index.toInt()].first}:$line: $message" }
                .toList()
        return if (exit == ExitCode.OK) errors else errors.ifEmpty { listOf("$exit: $output") }
    }

    /** Each block is padded with empty lines, so the compiler's line numbers are those of the page. */
    private fun sources(text: String): List<String> =
        KOTLIN.findAll(text)
            .map { block ->
                val linesAbove = text.take(block.range.first).count { it == '\n' } + 1
                "\n".repeat(linesAbove) + block.groupValues[1].replaceFirst(PACKAGE, "")
            }
            .toList()

    private fun options() =
        listOf("-no-stdlib", "-no-reflect", "-Xdisable-default-scripting-plugin", "-jvm-target", "25") +
            listOf("-classpath", System.getProperty("java.class.path"), "-d", folder.resolve("classes").path)

    private companion object {
        val KOTLIN = Regex("(?ms)^ *```kotlin\n(.*?)^ *```")
        val PACKAGE = Regex("(?m)^ *package .*")
        val ERROR = Regex("""Block(\d+)\.kt:(\d+):\d+: error: (.*)""")
    }
}
