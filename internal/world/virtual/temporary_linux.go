package virtual

import "os"

// temporaryFiles are the files that an application would have removed if all of its processes had not been killed.
type temporaryFiles []temporaryFile

type temporaryFile struct {
	path string
	info os.FileInfo
}

// noteTemporary records a new file. One that other programs may use must outlive this one, so its owner removes it.
func (p *Process) noteTemporary(path string, isShared bool) {
	if !isShared {
		p.temporaryFiles.add(path)
	} else if p.Application.Created != nil {
		p.Application.Created(path)
	}
}

func (t *temporaryFiles) add(path string) {
	if info, err := os.Lstat(path); err == nil {
		*t = append(*t, temporaryFile{path, info})
	}
}

// remove spares a file that has been replaced, because a parallel run with the same seed draws the same names.
func (t temporaryFiles) remove() {
	for _, file := range t {
		if info, err := os.Lstat(file.path); err == nil && os.SameFile(info, file.info) {
			_ = os.Remove(file.path) // a file that stays changes no verdict
		}
	}
}
