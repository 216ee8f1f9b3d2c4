package dev.holdfast.kotlin

import dev.holdfast.lock.architecture.ExportedApiTest

class KotlinExportedApiTest : ExportedApiTest()
