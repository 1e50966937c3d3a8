package child

import (
	"crypto/rand"
	"regexp"
)

// LinksDir is a subdirectory that a directory of [TempDir] may have. It has a symbolic link to each file elsewhere that
// must not outlive this process either. A link is named after the inode of its file, so that a replacement is spared.
const LinksDir = "shm"

// tempPrefix starts the names of this process's temporary directories.
var tempPrefix = "holdfast-" + rand.Text()[:8] + "-"

var tempName = regexp.MustCompile(`^holdfast-[A-Z2-7]{8}-[0-9]+$`)

// IsTempName reports whether [TempDir] generates such a name, in any process. A user's directory may start with
// "holdfast-" too.
func IsTempName(name string) bool { return tempName.MatchString(name) }
