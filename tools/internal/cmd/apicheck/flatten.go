package main

import (
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// exportedPrefix makes a qualified name such as "checker.Result" an exported one.
const exportedPrefix = "API:"

// flatten copies the API of a module into a single package.
//
// apidiff follows aliases only within a package. It rejects a type that moved to another
// package and left an alias, and does not look into an internal type that a public alias
// exposes. In a single package its own rules get both right.
func flatten(m *apidiff.Module) *types.Package {
	f := &flattener{
		module: m.Path, pkg: types.NewPackage(m.Path, "api"), public: map[string]bool{},
		named: map[string]*types.Named{}, params: map[*types.TypeParam]*types.TypeParam{},
	}
	for _, p := range m.Packages {
		f.public[p.Path()] = true
	}
	for _, p := range m.Packages {
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				f.pkg.Scope().Insert(f.object(o))
			}
		}
	}
	return f.pkg
}

type flattener struct {
	module string
	pkg    *types.Package
	public map[string]bool
	named  map[string]*types.Named
	params map[*types.TypeParam]*types.TypeParam
}

func (f *flattener) inModule(p *types.Package) bool {
	return p != nil && strings.HasPrefix(p.Path()+"/", f.module+"/")
}

// name qualifies o. The result is exported only if users can name o.
func (f *flattener) name(o types.Object) string {
	name := "." + strings.TrimPrefix(o.Pkg().Path(), f.module) + "." + o.Name()
	if o.Pkg().Path() == f.module {
		name = o.Pkg().Name() + "." + o.Name()
	}
	if o.Exported() && f.public[o.Pkg().Path()] {
		return exportedPrefix + name
	}
	return name
}

func (f *flattener) object(o types.Object) types.Object {
	t := f.copy(o.Type())
	switch o := o.(type) {
	case *types.Const:
		return types.NewConst(token.NoPos, f.pkg, f.name(o), t, o.Val())
	case *types.Func:
		return types.NewFunc(token.NoPos, f.pkg, f.name(o), t.(*types.Signature))
	case *types.TypeName:
		if !o.IsAlias() {
			return t.(*types.Named).Obj()
		}
		return types.NewTypeName(token.NoPos, f.pkg, f.name(o), t)
	}
	return types.NewVar(token.NoPos, f.pkg, f.name(o), t)
}

func (f *flattener) copy(t types.Type) types.Type {
	switch t := types.Unalias(t).(type) {
	case *types.Pointer:
		return types.NewPointer(f.copy(t.Elem()))
	case *types.Slice:
		return types.NewSlice(f.copy(t.Elem()))
	case *types.Array:
		return types.NewArray(f.copy(t.Elem()), t.Len())
	case *types.Map:
		return types.NewMap(f.copy(t.Key()), f.copy(t.Elem()))
	case *types.Chan:
		return types.NewChan(t.Dir(), f.copy(t.Elem()))
	case *types.Signature:
		return f.signature(t, nil, nil)
	case *types.Struct:
		var fields []*types.Var
		var tags []string
		for i := range t.NumFields() {
			v := t.Field(i)
			fields = append(fields, types.NewField(token.NoPos, f.owner(v), v.Name(), f.copy(v.Type()), v.Embedded()))
			tags = append(tags, t.Tag(i))
		}
		return types.NewStruct(fields, tags)
	case *types.Interface:
		return f.methodSet(t, nil)
	case *types.TypeParam:
		if p, ok := f.params[t]; ok {
			return p
		}
		return t
	case *types.Named:
		if t.TypeArgs().Len() == 0 {
			return f.definition(t)
		}
		return f.instantiate(f.definition(t.Origin()), slices.Collect(t.TypeArgs().Types()))
	default:
		return t
	}
}

// methodSet copies an interface. To report a removed method, apidiff needs the defined type as its receiver.
func (f *flattener) methodSet(t *types.Interface, receiver *types.Var) types.Type {
	if !t.IsMethodSet() {
		return t // a constraint with a type set
	}
	var methods []*types.Func
	for m := range t.Methods() {
		signature := f.signature(m.Signature(), receiver, nil)
		methods = append(methods, types.NewFunc(token.NoPos, f.owner(m), m.Name(), signature))
	}
	return types.NewInterfaceType(methods, nil).Complete()
}

// owner returns the package for the copy of a field or method.
func (f *flattener) owner(o types.Object) *types.Package {
	if f.inModule(o.Pkg()) {
		return f.pkg
	}
	return o.Pkg()
}

func (f *flattener) definition(t *types.Named) *types.Named {
	if !f.inModule(t.Obj().Pkg()) {
		return t
	}
	name := f.name(t.Obj())
	if n, ok := f.named[name]; ok {
		return n
	}
	n := types.NewNamed(types.NewTypeName(token.NoPos, f.pkg, name, nil), nil, nil)
	f.named[name] = n
	n.SetTypeParams(f.typeParams(t.TypeParams()))
	if methods, isInterface := t.Underlying().(*types.Interface); isInterface {
		n.SetUnderlying(f.methodSet(methods, types.NewParam(token.NoPos, f.pkg, "", n)))
	} else {
		n.SetUnderlying(f.copy(t.Underlying()))
	}
	for m := range t.Methods() {
		sig := m.Signature()
		params := f.typeParams(sig.RecvTypeParams())
		receiver := types.NewParam(token.NoPos, f.pkg, "", f.copy(sig.Recv().Type()))
		n.AddMethod(types.NewFunc(token.NoPos, f.pkg, m.Name(), f.signature(sig, receiver, params)))
	}
	return n
}

func (f *flattener) instantiate(generic *types.Named, args []types.Type) types.Type {
	for i, a := range args {
		args[i] = f.copy(a)
	}
	t, _ := types.Instantiate(nil, generic, args, false) // only validation can fail
	return t
}

func (f *flattener) typeParams(list *types.TypeParamList) []*types.TypeParam {
	var copies []*types.TypeParam
	for p := range list.TypeParams() {
		f.params[p] = types.NewTypeParam(types.NewTypeName(token.NoPos, f.pkg, p.Obj().Name(), nil), nil)
		copies = append(copies, f.params[p])
	}
	for i, c := range copies { // a constraint may name any of them
		c.SetConstraint(f.copy(list.At(i).Constraint()))
	}
	return copies
}

func (f *flattener) signature(s *types.Signature, receiver *types.Var, receiverParams []*types.TypeParam) *types.Signature {
	params := f.typeParams(s.TypeParams())
	return types.NewSignatureType(receiver, receiverParams, params, f.tuple(s.Params()), f.tuple(s.Results()), s.Variadic())
}

func (f *flattener) tuple(t *types.Tuple) *types.Tuple {
	var vars []*types.Var
	for v := range t.Variables() {
		vars = append(vars, types.NewParam(token.NoPos, f.pkg, "", f.copy(v.Type())))
	}
	return types.NewTuple(vars...)
}
